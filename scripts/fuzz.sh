#!/usr/bin/env bash
# Usage: fuzz.sh TIME PATTERN GO_TEST_FLAG...
# Runs each fuzz target whose name matches PATTERN for TIME (such as 20s), one after
# the other: go test fuzzes only one target at a time.
set -euo pipefail

time=$1 pattern=$2
flags=("${@:3}")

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
	# By default, Go spends up to a minute on shortening each new input, and tries no other meanwhile.
	go test "${flags[@]}" -run '^$' -fuzz "^$target\$" -fuzztime "$time" -fuzzminimizetime 100x "$package"
done
