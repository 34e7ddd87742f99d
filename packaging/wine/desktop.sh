#!/usr/bin/env bash
# Usage: desktop.sh SETUP.exe LINUX FOLDER
# Installs, uses and uninstalls the Windows package under Wine. Saves screenshots and logs
# in FOLDER. Run it under confine.sh.
set -Eeuo pipefail

installer=$(realpath "$1") linux=$(realpath "$2") folder=$(realpath "$3")
name=$(scripts/app-info.sh Name) version=$(scripts/app-info.sh Version)
manual=$(realpath bin/manual)
windows_key='HKCU\Software\Microsoft\Windows\CurrentVersion'
source packaging/wine/common.sh
source packaging/wine/display.sh

# await_window TEXT waits for the relay and for a window with the text.
await_window() {
	eventually healthy "$url"
	eventually shows "$1" window
	window=$(xdotool getactivewindow)
	relay=$(xdotool getwindowpid "$window")
}

start_relay() {
	win start /unix "$shortcut"
	await_window Automations
}

test_install() {
	wine "$installer" &
	eventually shows administrator installer
	xdotool key Return
	eventually shows Completing installed
	xdotool key Return # starts the program
	await_window 'Run the relay'
	prints "$version" win reg query "$windows_key\\Uninstall\\$name" /v DisplayVersion
	prints "hearth $version" hearth version
	prints 'Windows GUI' x86_64-w64-mingw32-objdump --private-headers "$programs/hearth-desktop.exe"
	for text in GLFW_ICON "$version"; do
		prints "$text" x86_64-w64-mingw32-windres --output-format rc "$programs/hearth-desktop.exe"
	done
	ok "the installer opens the window"
}

test_manual() {
	diff --recursive "$manual" "$programs/manual"
	prints "\\Programs\\$name\\manual\\index.html" hearth help
	ok "the manual is installed, and the help names it"
}

test_welcome() {
	xdotool key Tab space # chooses "Run the relay on this computer"
	eventually shows Automations overview
	eventually prints hearth-desktop.exe win reg query "$windows_key\\Run" /v Hearth
	eventually prints 192.0.2.1 timeout "$limit" "${peer[@]}" "$linux" find
	ok "after the welcome, Hearth starts at login and another computer discovers it"
}

test_second_start() {
	xdotool windowminimize "$window"
	eventually not shows Automations minimized
	win "$programs/hearth-desktop.exe"
	eventually shows Automations restored
	ok "a second start restores the minimized window"
}

# shellcheck disable=SC2016 # the event contains PowerShell syntax
test_notification() {
	x86_64-w64-mingw32-gcc -o windows/system32/WindowsPowerShell/v1.0/powershell.exe "$sources/powershell.c"
	echo '{name: ring, when: {filter: {kind: on, types: [ring]}}, then: {action: notify, params: {text: "{{event.who}}"}}}' >ring.yaml
	hearth rules apply ring.yaml --stream door >/dev/null
	hearth publish door '{"type": "ring", "who": "\"visitor\" $(1+1) <b>"}' >/dev/null
	eventually grep --fixed-strings '<text>"visitor" $(1+1) &lt;b&gt;</text>' powershell.txt
	not grep '^code:.*visitor' powershell.txt
	ok "a notification's text reaches PowerShell only as data"
}

test_update() {
	not win "$installer" /S
	kill_relay
	touch "$programs/manual/outdated.html"
	sed -i '1i manual\\outdated.html' "$programs/manual-files.txt"
	win "$installer" /S
	diff --recursive "$manual" "$programs/manual"
	grep --quiet level=INFO "$data/hearth.log"
	truncate --size 6M "$data/hearth.log"
	start_relay
	holds kept
	eventually test -s "$data/hearth.log.1"
	ok "an update requires a stopped program and keeps the data; the log is rotated"
}

# sync_both syncs the Linux folder, the Windows folder, and the Linux folder again.
sync_both() {
	local flags=(--once --stream folder --passphrase-file passphrase)
	linux_hearth sync on-linux "${flags[@]}"
	hearth sync 'C:\on-windows' "${flags[@]}" --data 'C:\link'
	linux_hearth sync on-linux "${flags[@]}"
	diff --recursive --exclude '.hearth*' on-linux on-windows
} >>"$folder/sync.log"

test_sync() {
	echo 'a passphrase for the test' >passphrase
	mkdir -p on-linux/Küche 'on-windows/My Notes'
	seq 300000 >on-linux/Küche/numbers.txt
	printf 'first\r\n' >'on-windows/My Notes/todo.txt'
	sync_both
	echo second >>'on-linux/My Notes/todo.txt'
	mv on-windows/Küche/{numbers,renamed}.txt
	sync_both
	grep --quiet second 'on-windows/My Notes/todo.txt'
	test "$(ls on-linux/Küche)" = renamed.txt
	ok "a folder syncs with Linux in both directions"
}

checksums() { find "$data" -type f -exec sha256sum {} + | sort; }

test_uninstall() {
	local before
	kill -KILL "$link"
	kill_relay
	win reg query "$windows_key\\Run" /v Hearth >/dev/null
	before=$(checksums)
	win "$programs/uninstall.exe"
	eventually shows 'Your data' uninstaller
	xdotool key Return
	eventually not win reg query "$windows_key\\Run" /v Hearth
	not win reg query "$windows_key\\Uninstall\\$name" >/dev/null
	test ! -e "$programs"
	test ! -e "$shortcut"
	test "$(checksums)" = "$before"
	ok "uninstalled; the data remains"
}

start_display 1280x900
openbox >/dev/null 2>&1 &
setup
programs=$PWD/users/$USER/AppData/Local/Programs/$name
shortcut="$PWD/users/$USER/AppData/Roaming/Microsoft/Windows/Start Menu/Programs/$name.lnk"
cli=$programs/hearth.exe

test_install
test_manual
test_welcome
test_second_start
test_notification
test_recovery
test_update
# shellcheck disable=SC2119 # without an address, the link uses mDNS
test_pairing
test_sync
test_uninstall
