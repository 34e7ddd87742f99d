#!/usr/bin/env bash
# Usage: mishaps.sh DESKTOP.exe LINUX FOLDER
# Tests the window under Wine from login to logoff: on small screens, without OpenGL, and with a panic.
# scripts/planted-panic.sh builds DESKTOP.exe. Saves screenshots and logs in FOLDER. Run it under confine.sh.
set -Eeuo pipefail

program=$(realpath "$1") linux=$(realpath "$2") folder=$(realpath "$3")
themes='HKCU\Software\Microsoft\Windows\CurrentVersion\Themes\Personalize'
source packaging/wine/common.sh
source packaging/wine/display.sh
export PLANTED_PANIC='C:\panic'

set_value() { win reg add "$1" /v "$2" /t REG_DWORD /d "$3" /f >/dev/null; }

# log_in SIZE DPI [OPTION...] starts Wine anew on another display.
log_in() {
	set_value 'HKCU\Control Panel\Desktop' LogPixels "$2"
	wineserver --kill
	wineserver --wait
	start_display "$1" "${@:3}"
	wineserver --persistent
	echo '{"welcomed": true}' >"$data/window.json"
}

# start FLAG... starts the program, waits for its relay, and sets token to that relay's token.
start() {
	wine "$program" "$@" > >(cat >>"$folder/window.log") 2>&1 &
	eventually has_restarted
}

token=''
read_token() { grep '"token"' "$data/run.json"; }
has_restarted() { healthy "$url" && [[ $(read_token) != "$token" ]] && token=$(read_token); }
is_same_relay() { healthy "$url" >/dev/null && [[ $(read_token) == "$token" ]]; }

# fits WIDTH HEIGHT reports whether the window lies within the screen. Wine draws the title bar into it.
fits() {
	local X Y WIDTH HEIGHT
	eval "$(xdotool search --onlyvisible --name '^Hearth$' getwindowgeometry --shell | grep -E '^(X|Y|WIDTH|HEIGHT)=')"
	echo "${X:-} ${Y:-} ${WIDTH:-} ${HEIGHT:-}"
	((${WIDTH:-0} >= 680 && X >= 0 && Y >= 0 && X + WIDTH <= $1 && Y + HEIGHT <= $2))
}
is_hidden() { not xdotool search --onlyvisible --name '^Hearth$'; }

change_theme() {
	sleep 3 # the relay starts before the toolkit watches the theme
	set_value "$themes" AppsUseLightTheme $((RANDOM + 1))
	set_value "$themes" AppsUseLightTheme 0
	set_value "$themes" EnableTransparency "$RANDOM"
	sleep 2
}

log_off() {
	win wineboot --end-session
	eventually test ! -e "$data/run.json"
	test ! -s "$data/hearth.db-wal"
}

test_hidden_start() {
	log_in 1366x768 96
	start --minimized
	change_theme
	is_same_relay
	is_hidden
	win "$program"
	eventually shows Automations laptop
	eventually fits 1366 768
	ok "a hidden start survives a change of the theme, and its window fits a laptop"
}

test_logoff() {
	x86_64-w64-mingw32-gcc -Wall -o canceledlogoff.exe "$sources/canceledlogoff.c"
	win canceledlogoff.exe
	sleep 1
	is_same_relay
	append "$url" kept
	log_off
	ok "logging off closes the relay, unless it is canceled"
}

test_sizes() {
	local size dpi state
	while read -r size dpi state; do
		log_in "$size" "$dpi"
		echo "{\"welcomed\": true$state}" >"$data/window.json"
		start
		eventually shows 'Running normally' "$size-$dpi"
		eventually fits "${size%x*}" "${size#*x}"
	done <<-'EOF'
		1366x768 96 , "width": 2400, "height": 1300
		1366x768 144
		1920x1080 144
		3840x2160 192 , "text_size": 200
	EOF
	ok "the window fits at each scale, and with a size from a larger monitor"
}

test_panic() {
	log_in 1366x768 96
	x86_64-w64-mingw32-gcc -o windows/system32/WindowsPowerShell/v1.0/powershell.exe "$sources/powershell.c"
	start
	for text in 'restarts in the background' 'Start Hearth again'; do
		touch panic
		eventually has_restarted
		eventually is_hidden
		grep --quiet "$text" powershell.txt
		holds kept
	done

	start
	eventually shows Automations takeover
	ok "the relay outlives two panics, and a second start takes over"
}

# dismiss_alert waits for the message about OpenGL, and closes it.
dismiss_alert() {
	eventually xdotool search --onlyvisible --name 'cannot open' windowfocus --sync
	xdotool key Return
}

test_no_opengl() {
	local status=0
	log_in 1366x768 96 -extension GLX
	wine "$program" > >(cat >"$folder/no-opengl.log") 2>&1 & # Wine gives a window's program a pipe, but no file
	eventually shows 'hearth serve' no-opengl
	dismiss_alert
	wait $! || status=$?
	test "$status" = 1
	eventually grep 'OpenGL.*hearth sync --all' "$folder/no-opengl.log"

	start --minimized
	change_theme
	win "$program"
	dismiss_alert
	is_same_relay
	log_off
	ok "without OpenGL, a start by hand says why, and a hidden start keeps serving"
}

start_display 1366x768
setup
mkdir -p "$data"
set_value "$themes" AppsUseLightTheme 1
win reg add 'HKCU\Software\Wine\X11 Driver' /v Decorated /d N /f >/dev/null

test_hidden_start
test_logoff
test_sizes
test_panic
test_no_opengl
