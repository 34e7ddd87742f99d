#!/usr/bin/env bash
# Usage: go-tool.sh PACKAGE VERSION
# Links VERSION of a Go tool into .cache/bin. The tool is built once, in the user's
# cache, which all clones share.
# Tools stay out of go.mod, where they would affect the program's dependencies.
set -euo pipefail

package=$1 version=$2
name=${package##*/}
# A tool cannot read the packages of a Go that is newer than its own.
directory=${XDG_CACHE_HOME:-$HOME/.cache}/hearth-build/$name-$version-$(go env GOVERSION)

if [[ ! -x $directory/$name ]]; then
	echo "Building $name $version"
	GOBIN=$directory go install "$package@$version"
fi
mkdir -p .cache/bin
ln -sf "$directory/$name" .cache/bin/
