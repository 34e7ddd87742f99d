#!/usr/bin/env bash
# Usage: compat.sh APIDIFF COMMIT TAGS
# Checks the working tree against the released COMMIT: the Go API of every
# importable package under the build tags TAGS, then the tests in internal/compat.
set -euo pipefail

apidiff=$(realpath "$1") commit=$2 tags=$3
dir=$PWD/.cache/compat/$commit
export GOFLAGS="-trimpath -buildvcs=false -tags=$tags"

if [[ ! -x $dir/released ]]; then
	if ! git cat-file -e "$commit^{commit}"; then
		echo "Commit $commit is not in this clone. Run: git fetch --unshallow" >&2
		exit 1
	fi
	source=$(mktemp -d)
	trap 'rm -rf "$source"' EXIT
	mkdir -p "$dir"
	git archive "$commit" | tar -x -C "$source"
	(cd "$source" && "$apidiff" -m -w "$dir/api" hearth && go build -tags headless -o "$dir/released" ./app)
fi

# apidiff exits with 0 even when it finds changes.
changes=$("$apidiff" -m -incompatible "$dir/api" hearth)
if [[ -n $changes ]]; then
	printf 'Incompatible API changes since %s:\n%s\n' "$commit" "$changes"
	exit 1
fi
echo "The Go API is compatible with $commit."

go build -tags headless -o "$dir/current" ./app
HEARTH_RELEASED=$dir/released HEARTH_CURRENT=$dir/current go test -count 1 ./internal/compat
