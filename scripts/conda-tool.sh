#!/usr/bin/env bash
# Usage: conda-tool.sh PACKAGE VERSION PROGRAM VARIABLE
# Prints the path of a program for the tests: the value of VARIABLE, or
# conda-forge's build, which it installs in .cache/PACKAGE with micromamba.
set -euo pipefail

package=$1 version=$2 program=$3 variable=$4
prefix=$PWD/.cache/$package

if [[ -z ${!variable:-} && ! -x $prefix/bin/$program ]]; then
	if ! command -v micromamba >/dev/null; then
		echo "The tests need $package: install micromamba, or set $variable." >&2
		exit 1
	fi
	micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$package=$version" >&2
fi
echo "${!variable:-$prefix/bin/$program}"
