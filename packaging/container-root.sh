#!/usr/bin/env bash
# Usage: container-root.sh PROGRAM FOLDER
# Writes the file tree of the container image. The program has the time zones built in.
set -euo pipefail
umask 022

install -D -m 755 "$1" "$2/usr/local/bin/hearth"
install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$2/etc/ssl/certs/ca-certificates.crt"
install -m 644 "$(dirname "$0")/../LICENSE" "$2/LICENSE"
install -d -m 1777 "$2/tmp" # for reading a backup
