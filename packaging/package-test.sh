#!/usr/bin/env bash
# Usage: package-test.sh DESKTOP.deb HEADLESS.deb HEADLESS.tar.gz TARBALL FOLDER
# Installs, uses and removes the packages in the Debian system in TARBALL, then runs
# the archive's program on the same data. Saves a screenshot and logs in FOLDER.
# Run it under confine.sh, which cleans up its mounts and processes.
set -euo pipefail
umask 022 # the test system has unprivileged users

package=$1 headless_package=$2 headless=$3 tarball=$4 folder=$5
hearth=http://127.0.0.1:2451 # the default address

fail() {
	echo "FAIL  $*" >&2
	exit 1
}
ok() { echo "ok    $*"; }

# eventually COMMAND... retries the command for up to a minute.
eventually() {
	local deadline=$((SECONDS + 60))
	until "$@" >/dev/null 2>&1; do
		((SECONDS < deadline)) || fail "timed out: $*"
		sleep 0.1
	done
}

# An isolated LAN.
address=192.0.2.7 # reserved for documentation by RFC 5737
ip link add lan0 type veth peer name lan1
ip link set lan1 up
ip address add "$address/24" dev lan0
ip link set lan0 up

# The test system.
root=$(mktemp -d)
trap 'umount --lazy "$root" && rmdir "$root"' EXIT
mount -t tmpfs -o mode=755 root "$root"
tar --extract --directory "$root" --file "$tarball"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount -t tmpfs -o mode=755 dev "$root/dev"
for device in null zero full random urandom tty; do
	touch "$root/dev/$device"
	mount --bind "/dev/$device" "$root/dev/$device"
done
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
cp "$package" "$root/root/hearth.deb"
cp "$headless_package" "$root/root/headless.deb"
chroot "$root" useradd --create-home --shell /bin/bash person
echo 'person ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/person"
echo "127.0.0.1 localhost $HOSTNAME" >"$root/etc/hosts" # sudo resolves the host name

# inside COMMAND... runs the command in the test system: in a chroot before boot,
# in its namespaces afterwards.
init=
inside() {
	local way=(chroot "$root")
	if [[ -n $init ]]; then
		way=(nsenter --target "$init" --mount --pid --cgroup --root --wd)
	fi
	"${way[@]}" env --ignore-environment PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive "$@"
}

# as_person COMMAND... runs the command as an unprivileged user.
as_person() {
	inside setpriv --reuid=person --regid=person --init-groups env HOME=/home/person DISPLAY="${DISPLAY:-}" \
		XDG_RUNTIME_DIR="/run/user/$(inside id --user person)" "$@"
}

# sudo_hearth ARGUMENT... runs a command on the system unit's data.
sudo_hearth() { as_person sudo hearth "$@" --data /var/lib/hearth; }

# install installs the package with only its declared dependencies.
install() {
	local library libraries
	inside apt-get install -qq --no-install-recommends /root/hearth.deb >"$folder/install.log" 2>&1 || {
		cat "$folder/install.log"
		fail "apt-get install failed"
	}
	inside hearth version >"$folder/version"
	grep --quiet '^commit [0-9a-f]\{40\} of 2' "$folder/version" || fail "version lacks commit and date: $(<"$folder/version")"
	# The window loads these with dlopen and silently loses features without them.
	libraries=$(inside ldconfig --print-cache)
	while read -r library; do
		[[ $libraries == *$library* ]] || fail "undeclared dependency: $library"
	done < <(grep --text --only-matching 'libX[[:alnum:]-]*\.so\.[0-9]*' "$root/usr/bin/hearth" | sort --unique)
	[[ -z $(find "$root/etc" -name '*hearth*') ]] || fail "the package created files in /etc"
	ok "installed, nothing enabled: $(head -1 "$folder/version")"
}

# manual FOLDER checks that the help names the manual in FOLDER, and that every user can read it.
manual() {
	[[ $(as_person env PATH=/usr/local/bin:/usr/bin hearth help) == *"Manual: $1/index.html" ]] || fail "the help does not name $1"
	[[ -z $(as_person find "$1" ! -readable) ]] || fail "the manual is not readable"
	ok "the manual is in $1"
}

# completion checks that the scripts are where Debian's shells look, and runs the script for bash.
completion() {
	local file reply
	for file in zsh/vendor-completions/_hearth fish/vendor_completions.d/hearth.fish; do
		as_person test -r "/usr/share/$file" || fail "no /usr/share/$file"
	done
	# shellcheck disable=SC2016 # the inner shell expands it
	reply=$(as_person bash -c 'source /usr/share/bash-completion/completions/hearth
		COMP_LINE="hearth rest" COMP_POINT=11 COMP_WORDS=(hearth rest) COMP_CWORD=1
		_hearth hearth && echo "${COMPREPLY[*]}"')
	[[ $reply == restore ]] || fail "bash completes rest to: $reply"
	ok "shell completion is installed"
}

# entry KEY prints a value from the desktop entry.
entry() { sed -n "s/^$1=//p" "$root/usr/share/applications/hearth.desktop"; }

# drawn WINDOW takes a screenshot and reports whether it has content.
drawn() {
	import -window "$1" "$folder/window.png"
	(($(identify -format %k "$folder/window.png") > 200))
}

# window starts the program as a desktop does.
window() {
	local number shown program
	mkdir -p /tmp/.X11-unix "$root/tmp/.X11-unix"
	mount -t tmpfs x11 /tmp/.X11-unix
	mount --bind /tmp/.X11-unix "$root/tmp/.X11-unix"
	# Without -noreset, Xvfb resets when its last client disconnects, and Hearth
	# probes the display before it opens the window.
	exec 4< <(exec Xvfb -displayfd 1 -noreset -screen 0 1280x800x24 +extension GLX -nolisten tcp 2>/dev/null)
	read -r number <&4
	export DISPLAY=:$number
	# A window that opens while the window manager starts may never be shown.
	openbox --startup "touch '$root/tmp/managed'" >/dev/null 2>&1 &
	eventually test -e "$root/tmp/managed"

	# shellcheck disable=SC2046 # word splitting is intended
	as_person $(entry Exec) 2>"$folder/window.log" &
	program=$!
	shown=$(timeout 60 xdotool search --sync --onlyvisible --class "^$(entry StartupWMClass)\$" | head -1) || {
		pkill --parent "$program" --signal QUIT # dumps the goroutines
		wait "$program" || true
		cat "$folder/window.log"
		fail "no window of the class $(entry StartupWMClass)"
	}
	eventually drawn "$shown"
	append person-by-window
	kill "$(pgrep --parent "$program" --exact hearth || echo "$program")"
	wait "$program" || fail "the program exited with $?"
	ok "the desktop entry opens the window"
}

# append WORD appends an entry of under 24 bytes to the stream notes.
append() {
	# shellcheck disable=SC2059 # the format encodes the length
	printf "\xa2\x00\x01\x01\x81\x$(printf %02x $((0x40 + ${#1})))%s" "$1" >"$folder/batch"
	eventually curl --fail "$hearth/health"
	curl --silent --show-error --fail --output /dev/null --data-binary @"$folder/batch" \
		--header 'Content-Type: application/cbor' "$hearth/v1/streams/notes/entries" || fail "cannot append $1"
	holds "$1" || fail "cannot read $1 back"
}

# holds WORD reports whether it is in the stream notes.
holds() { curl --silent --fail "$hearth/v1/streams/notes/entries" | grep --text "$1" >/dev/null; }

# boot starts systemd in the test system.
boot() {
	local group
	group=$(mktemp --directory "$root/sys/fs/cgroup/machine-XXXX")
	chmod 755 "$group"
	# shellcheck disable=SC2016 # the inner shells expand it
	sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$group" \
		unshare --mount --pid --fork --kill-child --cgroup sh -euc '
			cd "$0"
			umount sys/fs/cgroup proc
			mount -t cgroup2 cgroup2 sys/fs/cgroup
			mount -t proc proc proc
			mount -t tmpfs -o mode=755 run run
			pivot_root . .
			umount --lazy .
			cd /
			exec env --ignore-environment container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd
		' "$root" >"$folder/boot.log" 2>&1 &
	machine=$!
	eventually pgrep --parent "$machine"
	init=$(pgrep --parent "$machine")
	eventually inside systemctl list-jobs
	inside systemctl is-system-running --wait >/dev/null || true # a machine without disks and consoles is degraded
}

# pid prints the main PID of the system unit.
pid() { inside systemctl show --value --property MainPID hearth; }

# exposure checks the system unit's sandbox.
exposure() {
	inside systemd-analyze verify /usr/lib/systemd/system/hearth.service || fail "invalid system unit"
	# The score is 0 to 100; lower is better, and a unit without a sandbox has 96.
	inside systemd-analyze security --offline=true --threshold=20 /usr/lib/systemd/system/hearth.service >"$folder/security.log" || {
		cat "$folder/security.log"
		fail "the system unit is too exposed"
	}
	ok "the system unit is sandboxed: $(tail -1 "$folder/security.log")"
}

# found reports whether the relay is found on the network.
found() { inside hearth find | grep --fixed-strings "$address:2451" >/dev/null; }

# upgrade starts from the first release's unit, which has a dynamic user.
upgrade() {
	inside userdel hearth
	sed -i 's/^User=hearth$/DynamicUser=yes/' "$root/usr/lib/systemd/system/hearth.service"
	inside systemctl daemon-reload
	inside systemctl start hearth
	append dynamic
	[[ -L $root/var/lib/hearth ]] || fail "the data is not in /var/lib/private"
	restore "a dynamic user"
	inside dpkg --install /root/hearth.deb >/dev/null
	eventually holds dynamic
	grep --quiet '^hearth:' "$root/etc/passwd" || fail "the upgrade created no user"
	[[ -z $(inside find /var/lib/hearth ! -user hearth) ]] || fail "the data has the wrong owner"
	ok "an upgrade moves the data from a dynamic user to the user hearth"
}

# restore DESCRIPTION restores a backup that only root can read to the running system unit.
restore() {
	sudo_hearth backup >/dev/null
	inside sh -c 'install --mode=600 /var/lib/hearth/backups/*.backup /root/backup'
	append after-backup
	inside systemctl stop hearth
	sudo_hearth restore --force /root/backup >/dev/null
	sudo_hearth backup --keep 3 >/dev/null
	inside sh -c 'rm -r /var/lib/hearth/backups /var/lib/hearth/before-restore-*'
	inside systemctl start hearth
	eventually holds dynamic
	! holds after-backup || fail "the backup was not restored"
	ok "the system unit starts after a restore with sudo, with $1"
}

# share backs up to a share that is mounted after the system unit has started.
share() {
	inside mount --make-rshared / # systemd does this except in containers
	inside mkdir /mnt/nas /root/share
	inside mount --bind /root/share /mnt/nas
	inside install --directory --owner=hearth /mnt/nas/hearth
	inside systemctl restart hearth
	eventually holds machine
	sudo_hearth backup --every 24h /mnt/nas/hearth >/dev/null
	inside systemctl stop hearth
	inside umount /mnt/nas
	rm "$root"/root/share/hearth/*.backup

	inside systemctl start hearth
	eventually holds machine
	! sudo_hearth backup 2>"$folder/share.log" || fail "a backup succeeded without the share"
	grep --quiet 'mount its share' "$folder/share.log" || fail "unexpected error: $(<"$folder/share.log")"
	inside mount --bind /root/share /mnt/nas
	eventually sudo_hearth backup
	compgen -G "$root/root/share/hearth/*.backup" >/dev/null || fail "no backup on the share"
	inside umount /mnt/nas
	ok "the system unit starts without its share, and backs up once it is mounted"
}

# allow_probe DATA allows a program that needs a Unix socket and, like a JIT compiler,
# memory that is writable and executable.
allow_probe() {
	local mmap
	mmap=$(printf '#include <sys/syscall.h>\nSYS_mmap\n' | cpp -P | tail -1)
	cat >"$root/usr/local/bin/probe" <<-END
		#!/bin/sh -e
		dbus-send --system --print-reply --dest=org.freedesktop.DBus / org.freedesktop.DBus.GetId
		perl -e 'syscall($mmap, 0, 4096, 7, 0x22, -1, 0) != -1 or die' # rwx, private and anonymous
		touch $1/probed
	END
	chmod 755 "$root/usr/local/bin/probe"
	echo '{"automations": {"programs": {"probe": {"path": "/usr/local/bin/probe"}}}}' >"$root$1/settings.json"
}

# run_probe DATA runs that program with an exec action.
run_probe() {
	echo '{name: probe, when: {filter: {kind: on, types: [probe]}}, then: {action: exec, params: {program: probe}}}' >"$root/root/probe.yaml"
	eventually inside hearth rules apply /root/probe.yaml --stream house --data "$1"
	inside hearth publish house '{"type": "probe"}' --data "$1" >/dev/null
	eventually test -e "$root$1/probed"
	ok "an exec action uses D-Bus and executable memory, with the data in $1"
}

# accounts checks that the running system unit admits the person only as a member of its group.
accounts() {
	local sync=(env HEARTH_KEYRING=off HEARTH_DATA=/home/person/beside/data hearth sync /home/person/beside/Letters
		--stream letters --passphrase-file /home/person/beside/passphrase --relay "$hearth" --once --yes)
	as_person sh -ec 'cd; mkdir -p beside/Letters; echo "a passphrase for letters" >beside/passphrase'
	! as_person "${sync[@]}" >"$folder/accounts.log" 2>&1 || fail "another account syncs without a key"
	[[ $(sudo_hearth refusals) == *"user person of this computer"* ]] || fail "the refusal does not name the account"

	inside usermod --append --groups hearth person
	as_person "${sync[@]}" >"$folder/accounts.log" 2>&1 || fail "$(<"$folder/accounts.log")"
	inside gpasswd --delete person hearth >/dev/null
	as_person rm -r /home/person/beside
	ok "the system unit refuses another account until it joins the group hearth"
}

# system tests the system unit.
system() {
	local before
	inside systemctl --quiet enable --now hearth
	append machine
	before=$(pid)
	[[ $(inside stat --format %U "/proc/$before") != root ]] || fail "the system unit runs as root"
	inside grep --quiet '^Seccomp:.2$' "/proc/$before/status" || fail "the system unit is not confined"
	sudo_hearth status >/dev/null || fail "hearth status failed"
	inside dpkg --install /root/hearth.deb >/dev/null
	[[ $(pid) != "$before" ]] || fail "an upgrade leaves the old program running"
	eventually holds machine
	ok "the system unit keeps its data across an upgrade"

	accounts
	restore "the user hearth"
	share
	allow_probe /var/lib/hearth
	inside systemctl restart hearth
	run_probe /var/lib/hearth

	mkdir -p "$root/etc/systemd/system/hearth.service.d"
	printf '[Service]\nEnvironment=HEARTH_OPEN=true\n' >"$root/etc/systemd/system/hearth.service.d/override.conf"
	inside systemctl daemon-reload
	inside systemctl restart hearth
	eventually curl --fail "http://$address:2451/health"
	eventually found
	rm -r "$root/etc/systemd/system/hearth.service.d"
	inside systemctl daemon-reload
	ok "the system unit opens to the network, and is found there"

	inside systemctl stop hearth
	[[ $(inside systemctl show --value --property Result hearth) == success ]] || fail "the system unit did not stop cleanly"
}

# user tests the user unit, which shares the window's data folder.
user() {
	inside loginctl enable-linger person
	eventually as_person systemctl --user is-system-running
	as_person systemd-analyze --user verify /usr/lib/systemd/user/hearth{,-link,-sync}.service || fail "invalid user unit"
	allow_probe /home/person/.local/share/hearth
	as_person systemctl --user start hearth
	append person-by-unit
	holds person-by-window || fail "the user unit does not use the window's data"
	inside grep --quiet '^Seccomp:.2$' "/proc/$(as_person systemctl --user show --value --property MainPID hearth)/status" ||
		fail "the user unit is not confined"
	run_probe /home/person/.local/share/hearth
	as_person systemctl --user stop hearth
	ok "the user unit serves the window's data"
}

# home_checksums prints the checksums of all files in /home.
home_checksums() { (cd "$root/home" && find . -type f -exec sha256sum {} + | LC_ALL=C sort); }

# remove PACKAGE purges the package while the relay is running.
remove() {
	local before left
	before=$(home_checksums)
	inside systemctl start hearth
	eventually holds machine
	inside apt-get purge -qq "$1" >"$folder/purge.log"
	! holds machine || fail "the relay still runs"
	left=$(cd "$root" && find . -xdev -name '*hearth*' ! -path './home/*' ! -path './root/*' | LC_ALL=C sort | tr '\n' ' ')
	[[ $left == './var/lib/hearth ./var/lib/hearth/hearth.db ./var/lib/hearth/hearth.lock ' ]] ||
		fail "unexpected files after purge: $left"
	[[ $(home_checksums) == "$before" ]] || fail "something changed in the person's home"
	[[ -z $(inside systemctl list-unit-files --no-legend 'hearth*') ]] || fail "the unit is still installed"
	ok "purged $1; the data remains"
}

# apt_install FILE installs a package in the booted system.
apt_install() { inside apt-get install -qq --no-install-recommends "$1" >>"$folder/install.log" 2>&1 || fail "cannot install $1"; }

# server installs and upgrades the headless package, and swaps it with the desktop package.
server() {
	local before
	inside userdel hearth
	apt_install /root/headless.deb
	! inside systemctl --quiet is-enabled hearth || fail "the headless package enabled its unit"
	inside systemctl --quiet enable --now hearth
	eventually holds machine
	before=$(pid)
	inside dpkg --install /root/headless.deb >/dev/null
	[[ $(pid) != "$before" ]] || fail "an upgrade leaves the old program running"
	eventually holds machine
	ok "the headless package serves the existing data, also after an upgrade"

	apt_install /root/hearth.deb
	inside systemctl --quiet is-active hearth || fail "a swap with apt leaves the unit stopped"
	inside dpkg --install /root/headless.deb >/dev/null
	inside systemctl --quiet is-active hearth || fail "a swap with dpkg leaves the unit stopped"
	inside systemctl stop hearth
	inside dpkg --install /root/hearth.deb >/dev/null
	apt_install /root/headless.deb
	! inside systemctl --quiet is-active hearth || fail "a swap starts a unit that was stopped"
	ok "a swap starts the unit again only if it was running"

	inside dpkg --purge hearth >/dev/null
	inside systemctl --quiet is-enabled hearth || fail "purging the replaced package disabled the unit"
	ok "each package replaces the other, and the unit stays enabled"
}

# late_disk moves the data as docs/relay/server.md describes, and mounts its disk after the unit's start.
late_disk() {
	inside systemctl stop hearth
	inside mkdir /mnt/usb /root/disk
	inside mv /var/lib/hearth /root/disk
	inside ln -s /mnt/usb/hearth /var/lib/hearth
	mkdir "$root/etc/systemd/system/hearth.service.d"
	printf '[Service]\nStateDirectory=\n' >"$root/etc/systemd/system/hearth.service.d/override.conf"
	inside systemctl daemon-reload
	inside systemctl --no-block start hearth
	eventually inside sh -c 'systemctl show --property SubState hearth | grep auto-restart'
	inside mount --bind /root/disk /mnt/usb
	eventually holds machine
	append late
	sudo_hearth status >/dev/null || fail "hearth status failed"
	ok "the system unit waits for its data disk"

	inside systemctl stop hearth
	inside sh -ec 'umount /mnt/usb; rm /var/lib/hearth; mv /root/disk/hearth /var/lib'
	rm -r "$root/etc/systemd/system/hearth.service.d"
	inside systemctl daemon-reload
}

# linked makes the person a device of the system unit's relay, and cuts the power.
linked() {
	local code link sync=(sync --stream papers --passphrase-file /home/person/passphrase --once --yes)
	echo '{"share": true, "port": 2452}' >"$root/var/lib/hearth/settings.json" # the link needs the default port
	inside systemctl restart hearth
	eventually curl --fail http://127.0.0.1:2452/health
	code=$(sudo_hearth pair --json | sed -n 's/.*"code": *"\([^"]*\)".*/\1/p')

	as_person sh -ec 'cd; rm -r .local/share/hearth; mkdir Papers Copy; echo "a passphrase for papers" >passphrase'
	as_person sh -c 'echo $$ >~/link.pid; exec "$@"' sh hearth link "$code" --relay "$address:2452" >"$folder/link.log" 2>&1 &
	link=$!
	eventually curl --fail "$hearth/health"
	as_person sh -c "kill $(<"$root/home/person/link.pid")"
	wait "$link"

	as_person systemctl --user --quiet enable --now hearth-link
	eventually curl --fail "$hearth/health"
	as_person env HEARTH_KEYRING=off hearth "${sync[@]}" /home/person/Papers >>"$folder/link.log" 2>&1 || fail "$(<"$folder/link.log")"
	as_person env HEARTH_KEYRING=off hearth "${sync[@]}" /home/person/Copy >>"$folder/link.log" 2>&1 || fail "$(<"$folder/link.log")"
	as_person systemctl --user --quiet enable --now hearth-sync

	# The network comes up after the services, as Wi-Fi does.
	kill -KILL "$init"
	wait "$machine" 2>/dev/null || true
	ip address delete "$address/24" dev lan0
	boot
	eventually as_person systemctl --user is-active hearth-link
	eventually curl "$hearth/health"
	ip address add "$address/24" dev lan0

	as_person touch /home/person/Papers/after-reboot
	eventually test -e "$root/home/person/Copy/after-reboot"
	ok "a linked computer syncs after a reboot, without a login"

	as_person systemctl --user --quiet disable --now hearth-link hearth-sync
	inside systemctl stop hearth
	rm "$root/var/lib/hearth/settings.json"
}

# nas installs the headless program as docs/relay/server.md describes.
nas() {
	tar --extract --directory "$root/root" --strip-components=1 --file "$headless"
	inside userdel hearth
	inside useradd --system --user-group --home-dir /var/lib/hearth hearth
	inside cp /root/hearth /usr/local/bin
	inside mkdir -p /usr/local/share/doc/hearth
	inside cp -R /root/manual /usr/local/share/doc/hearth
	inside cp /root/hearth.service /etc/systemd/system
	inside systemctl --quiet enable --now hearth
	eventually holds machine
	ok "the headless program serves the existing data"
}

install
manual /usr/share/doc/hearth/manual
completion
window
boot
exposure
upgrade
system
user
remove hearth
server
manual /usr/share/doc/hearth/manual
completion
late_disk
linked
remove hearth-headless
nas
manual /usr/local/share/doc/hearth/manual
