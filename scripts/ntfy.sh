#!/usr/bin/env bash
# Usage: ntfy.sh
# Prints the path of an ntfy server for the tests: HEARTH_NTFY, or conda-forge's
# build, which it installs in .cache/ntfy. Without micromamba it prints no path,
# and the tests skip.
set -euo pipefail

version=2.21.0
prefix=$PWD/.cache/ntfy

if [[ -z ${HEARTH_NTFY:-} && ! -x $prefix/bin/ntfy ]]; then
	if ! command -v micromamba >/dev/null; then
		echo "Skipping the ntfy tests: install micromamba, or set HEARTH_NTFY." >&2
		exit 0
	fi
	micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "ntfy=$version" >&2
fi
echo "${HEARTH_NTFY:-$prefix/bin/ntfy}"
