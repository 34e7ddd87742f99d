#!/usr/bin/env bash
# Usage: python-venv.sh LINK REQUIREMENT...
# Makes LINK point to a virtual environment with these packages. The environment is
# created once, in the user's cache, which all clones share.
set -euo pipefail

link=$1
shift

contents="$(python3 --version) $*"
directory=${XDG_CACHE_HOME:-$HOME/.cache}/hearth-build/python-$(cksum <<<"$contents" | cut -d ' ' -f 1)
stamp=$directory/contents

if [[ ! -f $stamp || $(<"$stamp") != "$contents" ]]; then
	echo "Creating a Python environment with: $*"
	python3 -m venv --clear "$directory"
	"$directory/bin/python" -m pip install --quiet --disable-pip-version-check "$@"
	echo "$contents" >"$stamp"
fi
mkdir -p "${link%/*}"
rm -rf "$link"
ln -s "$directory" "$link"
