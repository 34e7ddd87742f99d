#!/usr/bin/env bash
# Usage: vulncheck.sh GOVULNCHECK ARGUMENT...
# Runs govulncheck. If the vulnerability database is unreachable, prints a note
# and succeeds. Any finding or other error fails.
set -euo pipefail

status=0
output=$("$@" 2>&1) || status=$?
echo "$output"

if ((status == 1)) && [[ $output == "govulncheck: fetching vulnerabilities:"* ]]; then
	echo "Skipping the vulnerability check: the database is unreachable."
	exit 0
fi
exit "$status"
