#!/usr/bin/env bash
# Usage: lint.sh TAGS
# Checks the shell scripts, and the format, code and dependencies of the Go packages under the build tags TAGS.
set -euo pipefail

tags=$1

scripts/apt-install.sh shellcheck
shellcheck {scripts,bench,packaging,packaging/wine}/*.sh packaging/{postinst,postrm,prerm} assets/completion/*.bash .ci/run

scripts/go-tool.sh mvdan.cc/gofumpt v0.12.0
unformatted=$(.cache/bin/gofumpt -l .)
if [[ -n $unformatted ]]; then
	printf 'Not formatted with gofumpt:\n%s\n' "$unformatted" >&2
	exit 1
fi

scripts/go-tool.sh github.com/golangci/golangci-lint/v2/cmd/golangci-lint v2.16.0
.cache/bin/golangci-lint run

# The packages whose files depend on the headless tag.
grep -rl --include='*.go' '^//go:build.*headless' ./app | sed 's|/[^/]*$||' | sort -u |
	xargs .cache/bin/golangci-lint run --build-tags headless

scripts/go-tool.sh golang.org/x/vuln/cmd/govulncheck v1.11.0
scripts/vulncheck.sh .cache/bin/govulncheck -tags "$tags" ./...
