# shellcheck shell=bash
# The display of the Wine tests with a window. Source it after common.sh.
: "${folder:?}" "${limit:?}"

mkdir -p /tmp/.X11-unix
mount -t tmpfs x11 /tmp/.X11-unix

# start_display SIZE [OPTION...] starts an X server without a window manager.
start_display() {
	local number
	exec 4< <(exec Xvfb -displayfd 1 -noreset -screen 0 "$1x24" +extension GLX -nolisten tcp "${@:2}" 2>/dev/null)
	read -r -t "$limit" number <&4
	export DISPLAY=:$number
}

# shows TEXT NAME saves a screenshot and reports whether it contains the text.
shows() {
	timeout "$limit" import -window root "$folder/$2.png" &&
		convert "$folder/$2.png" -trim -colorspace Gray -resize 200% "${scratch:?}/ocr.pgm" &&
		OMP_THREAD_LIMIT=1 prints "$1" timeout "$limit" tesseract "$scratch/ocr.pgm" - --psm 11
}
