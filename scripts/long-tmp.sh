#!/usr/bin/env bash
# Usage: long-tmp.sh COMMAND...
# Runs a command with a TMPDIR like a Mac's: it is long, lies behind a symbolic link, and ends with a slash.
set -euo pipefail

top=$(mktemp -d -t XXXX)
trap 'rm -rf "$top"' EXIT
chmod 755 "$top" # as root, a test runs Hearth as another user

dir=var/folders/k7/x2mq8v_d5hn3w9rt6zbc4p1y0000gn/T
mkdir -p "$top/private/$dir"
ln -s private/var "$top/var"
TMPDIR=$top/$dir/ "$@"
