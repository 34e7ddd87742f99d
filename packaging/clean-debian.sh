#!/usr/bin/env bash
# Usage: clean-debian.sh TARBALL PACKAGE.deb
# Writes a minimal Debian 12 system with systemd to TARBALL. The package's
# dependencies are downloaded but not installed, so that the test needs no
# network. The tarball is rebuilt when the dependencies change.
set -euo pipefail

tarball=$1
depends=$(dpkg-deb --field "$2" Depends)
base=systemd-sysv,dbus,libpam-systemd,libnss-systemd,sudo
stamp=$tarball.for
if [[ -f $tarball && -f $stamp && $(<"$stamp") == "$base $depends" ]]; then
	exit 0
fi
if ((EUID != 0)); then
	exec sudo "$0" "$@"
fi
echo "Creating a Debian system for: $depends"

root=$(mktemp -d)
chmod 755 "$root" # apt downloads as the user _apt
trap 'rm -rf "$root"' EXIT
debootstrap --variant=minbase --include="$base" bookworm "$root" >"$root.log" ||
	{ tail "$root.log"; exit 1; }
rm "$root.log"
cp /etc/resolv.conf "$root/etc/resolv.conf"
chroot "$root" apt-get clean
chroot "$root" apt-get update -qq
chroot "$root" apt-get satisfy -qq --download-only --no-install-recommends "$depends" >/dev/null
# package-test.sh mounts the device nodes.
tar --create --directory "$root" --exclude='./dev/*' --file "$tarball.part" .
mv "$tarball.part" "$tarball"
echo "$base $depends" >"$stamp"
