#!/usr/bin/env bash
# Usage: app-info.sh Name|Version|Icon|ID
# Prints a value from FyneApp.toml, the source of this metadata for all packages.
set -euo pipefail

value=$(sed -n "s/^ *$1 *= *\"\(.*\)\".*/\1/p" "$(dirname "$0")/../FyneApp.toml")
echo "${value:?FyneApp.toml has no $1}"
