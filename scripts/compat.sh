#!/usr/bin/env bash
# Usage: compat.sh CGO_ENABLED COMMIT...
# Runs the tests in internal/e2e/compat against each released COMMIT. The last COMMIT is the newest
# release, and only it gets the checks of the Go API, of commands and output, and of mixed versions.
# CGO_ENABLED applies to the current program: 0 is as it ships, and the default needs no second compilation.
# TEST_LDFLAGS, which the Makefile sets, lets a folder in memory act as a second disk.
# Without Node it skips the JavaScript client, or fails if CI is true.
set -euo pipefail

cgo=$1
commits=("${@:2}")
newest=${!#}
current=$PWD/.cache/compat/current
js=relay/client/js

# All clones share the builds of the releases.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/hearth-build/releases-$(go env GOVERSION)

source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT

# build DIR CGO_ENABLED writes the programs of the module in the working directory to DIR.
build() {
	local programs=(./app)
	if [[ -d relay/client/example ]]; then
		programs+=(./relay/client/example)
	fi

	mkdir -p "$1"
	CGO_ENABLED=$2 go build -tags headless -ldflags "-s -w $TEST_LDFLAGS" -o "$1/" "${programs[@]}"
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
	# With the default for cgo, the releases share compiled packages with the tests and apidiff.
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

scripts/check-api.sh "$newest"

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

	echo "Testing against $commit."
	(cd internal/e2e/compat &&
		HEARTH_RELEASED=$cache/$commit HEARTH_CURRENT=$current HEARTH_NEWEST=$newest "$current/compat.test" -test.timeout 10m)
done
