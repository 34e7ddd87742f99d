#!/usr/bin/env bash
# Usage: python-venv.sh DIRECTORY REQUIREMENT...
# Creates a virtual environment with these packages in DIRECTORY. It is recreated
# when the list changes.
set -euo pipefail

directory=$1
shift
stamp=$directory/requirements

if [[ -x $directory/bin/python && -f $stamp && $(<"$stamp") == "$*" ]]; then
	exit 0
fi
echo "Creating a Python environment with: $*"

# apt installs the venv module for the system Python only.
python=/usr/bin/python3
[[ -x $python ]] || python=python3
"$python" -m venv --clear "$directory"
"$directory/bin/python" -m pip install --quiet --disable-pip-version-check "$@"
echo "$*" >"$stamp"
