#!/usr/bin/env bash
# Usage: compat.sh TAGS CGO_ENABLED COMMIT...
# Checks the working tree against each released COMMIT: the Go API of every
# importable package under the build tags TAGS, then the tests in internal/e2e/compat.
# CGO_ENABLED applies to the current program: 0 is as it ships, and the default needs no second compilation.
# Without Node it skips the JavaScript client, or fails if CI is true.
set -euo pipefail

tags=$1
cgo=$2
commits=("${@:3}")
current=$PWD/.cache/compat/current
js=relay/client/js

scripts/go-tool.sh golang.org/x/exp/cmd/apidiff v0.0.0-20261121134650-e1094eeca1b5
tool=$(realpath .cache/bin/apidiff)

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
	GOFLAGS="${GOFLAGS:-} -tags=$tags" apidiff -m -w "$1/api" hearth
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

# bundle SOURCE DIR writes the JavaScript client in SOURCE to DIR as one file. It installs packages in SOURCE.
bundle() {
	(cd "$1" && npm ci --omit=dev --ignore-scripts --no-audit --no-fund --prefer-offline --loglevel error >/dev/null)
	"$esbuild" "$1/src/node.ts" --bundle --platform=node --format=esm --log-level=warning >"$2/client.$$"
	mv "$2/client.$$" "$2/client.mjs"
}

# bundle_current works on a copy, so that the tree keeps its packages for development.
bundle_current() {
	mkdir "$source/js"
	cp -R "$js"/{src,.npmrc,package.json,package-lock.json,tsconfig.json} "$source/js"
	bundle "$source/js" "$current"
}

# bundle_release COMMIT adds a release's client to the cache, unless it is already there or the release has none.
bundle_release() {
	if [[ -e $cache/$1/client.mjs ]] || ! git cat-file -e "$1:$js" 2>/dev/null; then
		return
	fi

	mkdir "$source/$1-js"
	git archive "$1:$js" | tar -x -C "$source/$1-js"
	bundle "$source/$1-js" "$cache/$1"
}

mkdir -p "$current"
rm -f "$current/client.mjs"
if scripts/check-node.sh; then
	esbuild=$(scripts/npm-tool.sh esbuild 0.28.2)/.bin/esbuild
	bundle_current
elif [[ ${CI:-} == true ]]; then
	exit 1
else
	echo "Skipping the test of the JavaScript client's store."
fi

build "$current" "$cgo"
go test -c -vet=off -o "$current/compat.test" ./internal/e2e/compat

for commit in "${commits[@]}"; do
	build_release "$commit"
	if [[ -e $current/client.mjs ]]; then
		bundle_release "$commit"
	fi

	# apidiff exits with 0 even when it finds changes.
	changes=$(apidiff -m -incompatible "$cache/$commit/api" "$current/api")
	if [[ -n $changes ]]; then
		printf 'Incompatible API changes since %s:\n%s\n' "$commit" "$changes"
		exit 1
	fi
	echo "The Go API is compatible with $commit."

	(cd internal/e2e/compat && HEARTH_RELEASED=$cache/$commit HEARTH_CURRENT=$current "$current/compat.test" -test.timeout 10m)
done
