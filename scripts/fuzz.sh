#!/usr/bin/env bash
# Usage: fuzz.sh TIME PATTERN GO_TEST_FLAG...
# Runs each fuzz target whose name matches PATTERN for TIME (such as 20s), one after
# the other: go test fuzzes only one target at a time.
set -euo pipefail

time=$1 pattern=$2
flags=("${@:3}")

log=$(mktemp)
trap 'rm -f "$log"' EXIT

# fuzz PACKAGE TARGET
# By default, Go spends up to a minute on shortening each new input, and tries no other meanwhile.
fuzz() {
	go test "${flags[@]}" -run '^$' -fuzz "^$2\$" -fuzztime "$time" -fuzzminimizetime 100x "$1" | tee "$log"
}

# Go 1.26 sometimes reports the end of TIME as a failure: https://go.dev/issue/75804
only_time_ended() {
	grep -qx '    context deadline exceeded' "$log" && ! grep -q 'Failing input' "$log"
}

# Each line is PACKAGE:TARGET.
targets=$(grep -rEo --include='*_test.go' --exclude-dir=.cache --exclude-dir=node_modules '^func Fuzz[[:alnum:]_]*' . |
	sed 's|/[^/]*:func |:|' | awk -F : -v pattern="$pattern" '$2 ~ pattern' | sort)
if [[ -z $targets ]]; then
	echo "No fuzz target matches $pattern." >&2
	exit 1
fi

for line in $targets; do
	package=${line%:*} target=${line#*:}
	echo "$package $target"
	if ! fuzz "$package" "$target"; then
		only_time_ended || exit 1
		fuzz "$package" "$target"
	fi
done
