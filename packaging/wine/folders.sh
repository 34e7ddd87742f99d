#!/usr/bin/env bash
# Usage: folders.sh FOLDER FLAG...
# Runs folderwatch.test.exe and foldersync.test.exe from FOLDER under Wine with the flags,
# and saves logs there. Run it under confine.sh.
set -Eeuo pipefail

folder=$(realpath "$1") linux=unused
source packaging/wine/common.sh

unset DISPLAY
setup
limit=300 win "$folder/folderwatch.test.exe" "${@:2}"
limit=1200 win "$folder/foldersync.test.exe" "${@:2}"
ok "the folder tests pass"
