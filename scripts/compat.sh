#!/usr/bin/env bash
# Usage: compat.sh APIDIFF TAGS COMMIT...
# Checks the working tree against each released COMMIT: the Go API of every
# importable package under the build tags TAGS, then the tests in internal/compat.
set -euo pipefail

tool=$(realpath "$1")
tags=$2
commits=("${@:3}")
current=$PWD/.cache/compat/current
export GOFLAGS="-trimpath -buildvcs=false"

# All clones share the builds of the releases. The tool's path names its version and that of Go.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/hearth-build/releases-$(cksum <<<"$tool $tags" | cut -d ' ' -f 1)

source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT

# apidiff runs the tool without its note on each internal package.
apidiff() {
	"$tool" "$@" 2> >(sed '/^Ignoring internal package /d' >&2)
}

# build DIR CGO_ENABLED writes the programs and the API of the module in the working directory to DIR.
build() {
	local programs=(./app)
	if [[ -d relay/client/example ]]; then
		programs+=(./relay/client/example)
	fi

	mkdir -p "$1"
	CGO_ENABLED=$2 go build -tags headless -ldflags '-s -w' -o "$1/" "${programs[@]}"
	GOFLAGS="$GOFLAGS -tags=$tags" apidiff -m -w "$1/api" hearth
}

# build_release COMMIT builds a release into the cache, unless it is already there.
build_release() {
	if [[ -e $cache/$1/complete ]]; then
		return
	fi
	if ! git cat-file -e "$1^{commit}"; then
		echo "Commit $1 is not in this clone. Run: git fetch --unshallow" >&2
		exit 1
	fi

	mkdir "$source/$1"
	git archive "$1" | tar -x -C "$source/$1"
	# With the default for cgo, the programs and apidiff share their compiled packages.
	(cd "$source/$1" && build "$cache/$1" "$(go env CGO_ENABLED)")
	touch "$cache/$1/complete"
}

build "$current" 0

for commit in "${commits[@]}"; do
	build_release "$commit"

	# apidiff exits with 0 even when it finds changes.
	changes=$(apidiff -m -incompatible "$cache/$commit/api" "$current/api")
	if [[ -n $changes ]]; then
		printf 'Incompatible API changes since %s:\n%s\n' "$commit" "$changes"
		exit 1
	fi
	echo "The Go API is compatible with $commit."

	HEARTH_RELEASED=$cache/$commit HEARTH_CURRENT=$current CGO_ENABLED=0 go test -vet=off -count 1 ./internal/compat
done
