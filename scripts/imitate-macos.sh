#!/usr/bin/env bash
# Usage: imitate-macos.sh TAGS COMMAND...
# Runs a command on Linux, so that its go commands compile Hearth from the files that a Mac would
# take, with "darwin" for runtime.GOOS. The kernel, the standard library and other modules stay Linux's.
set -euo pipefail

tags=$1
shift

# These files make system calls that Linux lacks, so their versions for Linux stay.
native='/(diskspace/samedisk|foldersync/(fingerprint|placeholder|sys)|link/tcpinfo|procinfo/syscall)_(darwin|linux|other)\.go$'

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# sources GOOS prints the files that a system compiles.
sources() {
	local list format=''
	for list in GoFiles TestGoFiles XTestGoFiles; do
		format+="{{range .$list}}{{\$.Dir}}/{{println .}}{{end}}"
	done
	GOOS=$1 go list -e -tags "$tags" -f "$format" ./... | grep -Ev "$native" | sort
}
sources linux >"$scratch/linux"
sources darwin >"$scratch/darwin"

# replace PATH FILE prints the overlay's entry that puts an edited copy of FILE at PATH.
replace() {
	local copy
	copy=$(mktemp -p "$scratch")
	sed -E '/^\/\/go:build.*(linux|darwin)/s/.*//; s/runtime\.GOOS/"darwin"/g' "$2" >"$copy"
	if grep -Eq '^(import)?\s+"runtime"$' "$copy"; then
		echo 'const _ = runtime.GOOS' >>"$copy" # keeps the import in use
	fi
	echo "\"$1\": \"$copy\""
}

entries() {
	comm -23 linux darwin | sed 's/.*/"&": ""/'
	comm -13 linux darwin | while read -r file; do
		replace "${file/_darwin/_mac}" "$file"
	done
	comm -12 linux darwin | while read -r file; do
		if grep -q 'runtime\.GOOS' "$file"; then
			replace "$file" "$file"
		fi
	done
}
overlay=$(cd "$scratch" && entries | paste -sd ,)
echo "{\"Replace\": {$overlay}}" >"$scratch/overlay.json"

GOFLAGS="${GOFLAGS:-} -overlay=$scratch/overlay.json" "$@"
