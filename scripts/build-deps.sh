#!/usr/bin/env bash
# Usage: build-deps.sh
# Installs what the window needs to compile, or names the missing packages where there is no apt.
set -euo pipefail

if [[ $OSTYPE == darwin* ]]; then
	xcode-select --print-path >/dev/null 2>&1 && exit
	echo "Apple's command line tools are missing. Install them with: xcode-select --install" >&2
	exit 1
fi

if [[ $OSTYPE == msys* || $OSTYPE == cygwin* ]]; then
	echo "On Windows, build without make: go build -tags headless -o bin/hearth.exe ./app
For the window, see the section Windows in docs/install.md." >&2
	exit 1
fi

# Columns: a command or pkg-config module, and its package on Debian, Fedora and Arch.
# The last two are for Go's own commands: without make's x11 tag, Fyne also builds for Wayland.
requirements='gcc gcc gcc gcc
pkg-config pkg-config pkgconf-pkg-config pkgconf
gl libgl1-mesa-dev mesa-libGL-devel libglvnd
x11 libx11-dev libX11-devel libx11
xcursor libxcursor-dev libXcursor-devel libxcursor
xi libxi-dev libXi-devel libxi
xinerama libxinerama-dev libXinerama-devel libxinerama
xrandr libxrandr-dev libXrandr-devel libxrandr
xxf86vm libxxf86vm-dev libXxf86vm-devel libxxf86vm
wayland-client libwayland-dev wayland-devel wayland
xkbcommon libxkbcommon-dev libxkbcommon-devel libxkbcommon'

installed() {
	case $1 in
	gcc | pkg-config) command -v "$1" >/dev/null ;;
	*) pkg-config --exists "$1" 2>/dev/null ;;
	esac
}

all=(libc6-dev) debian='' fedora='' arch=''
while read -r name deb rpm pkg; do
	all+=("$deb")
	installed "$name" || debian+=" $deb" fedora+=" $rpm" arch+=" $pkg"
done <<<"$requirements"

if command -v apt-get >/dev/null; then
	exec "${0%/*}/apt-install.sh" "${all[@]}"
fi
[[ -n $debian ]] || exit 0
echo "The window needs packages that are not installed:
  Fedora: sudo dnf install$fedora
  Arch:   sudo pacman -S$arch
  Others: the equivalents of Debian's$debian
To install Hearth without the window: make install HEADLESS_ONLY=1" >&2
exit 1
