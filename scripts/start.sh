#!/usr/bin/env bash
# Usage: start.sh HEARTH
# Starts Hearth with its window, or without one where there is no display.
set -euo pipefail

if [[ -n ${DISPLAY:-}${WAYLAND_DISPLAY:-} ]]; then
	exec "$1"
fi
echo "No display found; starting without the window: $1 serve"
exec "$1" serve
