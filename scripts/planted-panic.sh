#!/usr/bin/env bash
# Usage: planted-panic.sh BUILD-FLAG...
# Builds the window's program with a panic that a test can trigger; see ui/testdata/plantedpanic.go.
set -euo pipefail
cd "$(dirname "$0")/.."

go build -overlay <(echo '{"Replace": {"ui/plantedpanic.go": "ui/testdata/plantedpanic.go"}}') "$@" ./app
