#!/usr/bin/env bash
# Usage: vulncheck.sh GOVULNCHECK ARGUMENT...
# Runs govulncheck. If the vulnerability database is unreachable, prints a note
# and succeeds. Any finding or other error fails.
set -euo pipefail

tool=$1
shift

# Only a vulnerable import (status 3) needs the slow search for calls, which
# type-checks every dependency.
status=0
output=$("$tool" -scan package "$@" 2>&1) || status=$?
if ((status == 3)); then
	exec "$tool" "$@"
fi
echo "$output"

if ((status == 1)) && [[ $output == "govulncheck: fetching vulnerabilities:"* ]]; then
	echo "Skipping the vulnerability check: the database is unreachable."
	exit 0
fi
exit "$status"
