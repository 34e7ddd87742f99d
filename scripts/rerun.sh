#!/usr/bin/env bash
# Usage: rerun.sh go test ARGUMENT...
# Tests one package and runs its failed tests once more. A data race, a panic, a
# build failure or a test program that ends early fails at once.
set -euo pipefail

log=$(mktemp)
trap 'rm -f "$log"' EXIT

if "$@" 2>&1 | tee "$log"; then
	exit 0
fi

# These match anywhere in a line, because tests log the output of the programs that they run.
if grep -qE 'DATA RACE|race detected|panic|fatal error:' "$log"; then
	exit 1
fi

# The testing package prints FAIL on a line of its own after the last test, and go
# test then names the package. A program that crashed or never ran lacks that pair.
if ! awk '/^FAIL\t/ && previous == "FAIL" { found = 1 } { previous = $0 } END { exit !found }' "$log"; then
	exit 1
fi

failed=$(awk '/^--- FAIL: / { print $3 }' "$log" | paste -s -d '|' -)
[[ -n $failed ]] || exit 1

echo "RERUN: $failed failed; running once more"
"$@" -count 1 -run "^($failed)\$"
echo "RERUN: $failed passed only on the second run"
