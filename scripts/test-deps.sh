#!/usr/bin/env bash
# Usage: test-deps.sh LINK PYTHON
# Provides the programs that make test-all needs, and starts or enables no service.
#
# Debian enables a server when its package is installed. So the servers are only unpacked,
# into the user's cache, and LINK points to a folder of scripts that run them from there.
# PYTHON points to a virtual environment with the Python clients.
set -euo pipefail

link=$1 python=$2

# Python, disks, namespaces, a display, a browser, WebDAV clients and shells.
tools=(python3 python3-venv git curl jq openssl e2fsprogs exfat-fuse exfatprogs iproute2 strace xvfb openbox xdotool wmctrl xclip x11-utils x11-xserver-utils
	imagemagick tesseract-ocr libgl1-mesa-dri fonts-dejavu-core dbus-daemon chromium libnss3-tools litmus rclone zsh fish)
servers=(avahi-daemon avahi-utils mosquitto mosquitto-clients nginx prometheus-alertmanager)
requirements=(zeroconf==0.154.1 ifaddr==0.2.0 websockets==17.4 openapi-spec-validator==0.9.0 mcp==2.4.1 cryptography==51.0.1)
programs=(avahi-daemon avahi-browse mosquitto mosquitto_pub mosquitto_sub nginx prometheus-alertmanager)

# Chromium depends on a session bus. Debian's default one brings systemd and the system bus.
if [[ ! -e /usr/lib/systemd/user/dbus.socket ]]; then
	tools+=(dbus-x11)
fi

"${0%/*}/apt-install.sh" "${tools[@]}"
"${0%/*}/python-venv.sh" "$python" "${requirements[@]}"

if ! command -v apt-get >/dev/null; then
	exec "${0%/*}/apt-install.sh" "${servers[@]}" # only names them
fi

# unpack DIR unpacks the servers and their dependencies, except those that are installed.
unpack() {
	local apt=(apt-get -qq -o Dir::State::Lists="$1/lists" -o Dir::Cache="$1" -o APT::Sandbox::User="$(id -un)"
		-o Debug::NoLocking=true)

	# With its own lists, apt needs no root.
	mkdir -p "$1/lists/partial" "$1/archives/partial"
	"${apt[@]}" update
	"${apt[@]}" install --yes --download-only --no-install-recommends "${servers[@]}"

	shopt -s nullglob
	for archive in "$1"/archives/*.deb; do
		dpkg-deb --extract "$archive" "$1/root"
	done
	rm -rf "$1/lists" "$1/archives" "$1"/*.bin
}

# wrap DIR writes a script for each program, which finds it and its libraries.
wrap() {
	local libraries
	libraries=lib/$(uname -m)-linux-gnu

	mkdir -p "$1/bin"
	for program in "${programs[@]}"; do
		if ! path=$(PATH=$1/root/usr/sbin:$1/root/usr/bin:/usr/sbin:/usr/bin command -v "$program"); then
			echo "The packages ${servers[*]} do not contain $program." >&2
			exit 1
		fi

		# Alertmanager has the path of its templates built in, so it gets its own /usr/share.
		run=("$path")
		if [[ $path == "$1"/*alertmanager ]]; then
			# shellcheck disable=SC2016 # the inner shell expands it
			run=(unshare --map-root-user --mount sh -c 'mount --bind "$0" /usr/share && exec "$@"' "$1/root/usr/share" "$path")
		fi

		printf '#!/usr/bin/env bash\nLD_LIBRARY_PATH=%q exec %s "$@"\n' "$1/root/usr/$libraries:$1/root/$libraries" "${run[*]@Q}" >"$1/bin/$program"
		chmod +x "$1/bin/$program"
	done
}

# Installing or removing any package can change what must be unpacked.
installed=$(dpkg-query --show --showformat='${db:Status-Status} ${Package}\n')
directory=${XDG_CACHE_HOME:-$HOME/.cache}/hearth-build/servers-$(cksum <<<"${servers[*]} $installed" | cut -d ' ' -f 1)

if [[ ! -e $directory/complete ]]; then
	echo "Unpacking, without installing: ${servers[*]}"
	rm -rf "$directory"
	unpack "$directory"
	wrap "$directory"
	touch "$directory/complete"
fi

mkdir -p "${link%/*}"
ln -sfn "$directory/bin" "$link"
