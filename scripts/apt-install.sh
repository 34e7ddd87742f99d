#!/usr/bin/env bash
# Usage: apt-install.sh PACKAGE...
# Installs the missing Debian packages. Does not call apt if all are installed.
set -euo pipefail

if ! command -v apt-get >/dev/null; then
	echo "This is not a Debian system. If the build fails, install the equivalents of these Debian packages: $*" >&2
	exit 0
fi

missing=()
for package in "$@"; do
	# dpkg also lists removed packages whose configuration remains.
	state=$(dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null || true)
	[[ $state == installed ]] || missing+=("$package")
done
((${#missing[@]})) || exit 0

as_root=()
if ((EUID != 0)); then
	if ! command -v sudo >/dev/null; then
		echo "Missing packages, and no sudo to install them with. As root, run: apt-get install ${missing[*]}" >&2
		exit 1
	fi
	as_root=(sudo)
fi

# Never prompt. sudo clears the environment, so env must come after it.
as_root+=(env DEBIAN_FRONTEND=noninteractive)

echo "Installing: ${missing[*]}"
"${as_root[@]}" apt-get update -qq
"${as_root[@]}" apt-get install -y -qq --no-install-recommends "${missing[@]}" </dev/null
