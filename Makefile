# `make help` lists the targets.

SHELL := /bin/bash
.DEFAULT_GOAL := help

# Version stamps. The date is the commit date, so that builds are reproducible.
VERSION := $(shell scripts/app-info.sh Version)
COMMIT := $(shell git rev-parse HEAD 2>/dev/null || echo unknown)
DATE := $(shell git log -1 --format=%cI 2>/dev/null || echo unknown)
LDFLAGS := -X main.version=$(VERSION) -X main.commit=$(COMMIT) -X main.date=$(DATE)

# DEBUG=1 keeps the symbols and debug info for a debugger. Panics show line numbers without them.
LDFLAGS += $(if $(filter-out 0,$(DEBUG)),,-s -w)

# x11: without it, Fyne also needs the Wayland headers. migrated_fynedo: other
# goroutines call Fyne only through fyne.Do. VCS stamping is off because it fails
# in a clone that another user owns. Changing these flags recompiles Fyne, which
# takes minutes.
BUILD_FLAGS = -trimpath -buildvcs=false -ldflags '$(LDFLAGS)'
WINDOW_TAGS := x11,migrated_fynedo
MAC := $(filter Darwin,$(shell uname))
BUNDLE := $(shell scripts/app-info.sh Name).app
ifneq ($(MAC),)
WINDOW_TAGS := migrated_fynedo
endif

# Where make install puts Hearth. HEADLESS_ONLY=1 builds without the window, which needs only Go.
PREFIX ?= $(if $(filter 0,$(shell id -u)),/usr/local,$(HOME)/.local)
export PREFIX DESTDIR
EDITION := $(if $(filter-out 0,$(HEADLESS_ONLY)),headless,desktop)

# The ci tag replaces Fyne's OpenGL driver, which is slow to compile, with its
# test driver. Tests of the real window run bin/hearth instead.
TEST_TAGS := ci,migrated_fynedo

# SQLite is excluded from the race detector, which slows it tenfold. It is
# translated from C, and only one goroutine uses a connection at a time. Its Go
# wrapper keeps race detection but not pointer checks, which run for each byte of a blob.
RACE := -race -gcflags=modernc.org/...=-race=false -gcflags=zombiezen.com/...=-d=checkptr=0

# These tests run without the race detector. Most do heavy work in one goroutine.
# TestIdleFollowerMemory relies on sync.Pool, which drops items at random under the detector.
NO_RACE := ^(TestIdleFollowerMemory|TestDecodeBatchAllocationLimit|TestPowerCutAtEverySector|TestRuleSchemasAgreeWithParser|TestYearsOfBackups|TestRepairEachPage|TestRepairInterruptedAtEachStep)$$

# The race detector triples the time of these large packages. It checks their -short form,
# and their full form runs without it. make release-check empties this list.
RACE_SHORT := ./app/internal/foldersync ./relay ./relay/backup

# These tests run while no other package does. They mount a file system, which a namespace
# that another test creates would keep in use, or which only the host's root may mount.
ALONE := ^(TestDiskFull|TestGraceAfterFullDisk|TestPublishOnFullDisk|TestStopOnFullDisk|TestReadOnlyDisk|TestDiskTurnsReadOnly
ALONE := $(ALONE)|TestFullFolder|TestFullFolderWithBlobs|TestNoSpace|TestReadOnlyFolder|TestUnpluggedDisk|TestUnpluggedAfterUpgrade|TestKeepFewerOnFullDisk|TestImportOfCompressedBackupNeedsRoom
ALONE := $(ALONE)|TestShareThatHangs|TestSlowShare|TestScanDelayOnFUSE|TestScanAfterRemount|TestOtherSpellingOfFolder
ALONE := $(ALONE)|TestFullDiskAndUnmount|TestSmallDisk|TestDiskFillsDuringDownload|TestFullDataFolder|TestMountWithinFolderDeletesNothing|TestRenamesOnExFAT|TestMetadataOnExFAT|TestServedOnExFAT|TestRevokePhoneOnFullDisk|TestPhoneUploadOnFullDisk)$$

# These packages mount, fork or create namespaces throughout, so each has its own
# namespaces. Without root they run one at a time instead.
CONFINED := ./app ./relay/internal/faulttest

# So do these. They depend on multicast, a window manager or OCR, which cannot be
# made exact, so a failed test runs once more.
MULTICAST := ./discovery
WINDOW := ./app/internal/windowtest

# So does the test of mishaps, which drives the built program.
MISHAPS := ./internal/e2e/mishaptest

# In the order in which they start. The first two mostly wait, and suffer most from a busy CPU.
WHOLE_PROGRAM := $(WINDOW) $(MULTICAST) $(CONFINED) $(MISHAPS)

# The tests of the Go client with other implementations.
INTEROP_PACKAGE := ./relay/client/internal/interop

# With -short, every test in these packages skips.
NEVER_SHORT := $(WINDOW) $(MISHAPS) ./internal/e2e/compat $(INTEROP_PACKAGE)

# The packages that make test covers, such as PKG=./ui/...
PKG = $(call packages-except,$(NEVER_SHORT))
unexport PKG # or a make that a test starts would list the packages for each command

packages-except = $(filter-out $1,$(patsubst hearth/%,./%,$(shell go list -e -buildvcs=false -tags $(TEST_TAGS) ./...)))

# The packages that contain the tests that match a pattern of the form ^(A|B)$.
packages-with = $(sort $(dir $(shell grep -rlE --include='*_test.go' --exclude-dir=.cache --exclude-dir=node_modules '^func $(patsubst ^%$$,%,$1)\b' .)))

# Packages at a time. The extra ones use a CPU while others wait for the disk or a timer.
TEST_JOBS = $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))

# Per package. It is generous because packages compete for the CPUs.
TEST_TIMEOUT := 30m

# -trimpath lets tests share the build cache with the program. make lint runs vet.
TEST_FLAGS := -trimpath -vet=off -timeout $(TEST_TIMEOUT) -tags $(TEST_TAGS)

# Property tests draw the same cases in every run. RAPID_SEED=0 draws new ones.
export RAPID_SEED ?= 1

# The released commits that every later version stays compatible with.
RELEASES := c61a278 b89316e 213324a b6e79b0 a303edc2 31ff9eb0 05c823c4

# objdump comes with the compiler.
PACKAGE_PACKAGES := librsvg2-bin desktop-file-utils appstream xz-utils zip

# Tools to create a clean Debian system and to drive Hearth in it.
PACKAGE_TEST_PACKAGES := debootstrap iproute2 xvfb openbox xdotool imagemagick curl unzip

# Checks the manual and the license notices in the packages that follow it.
CHECK_PACKAGES := go test $(TEST_FLAGS) -count 1 -run '^TestPackagesAreComplete$$' ./internal/manual/generate -args

# A cross-compiler for Windows, and Wine to run its output. A test ends after 30 minutes.
# The shell detaches the test from the terminal's input.
MINGW_PACKAGE := gcc-mingw-w64-x86-64-win32
WINE_PACKAGES := $(MINGW_PACKAGE) wine wine64 iproute2 curl
WINE_TEST := scripts/confine.sh bash -c 'timeout --foreground --kill-after=1m 30m "$$@" </dev/null; exit' bash

HEADLESS := linux/amd64 linux/arm64 linux/arm windows/amd64 darwin/arm64

# The packages whose files depend on the headless tag.
HEADLESS_PACKAGES = $(sort $(dir $(shell grep -rl --include='*.go' '^//go:build.*headless' ./app)))

# Runs nginx, Alertmanager, Mosquitto and Avahi, which tests use without installing them.
SERVERS := $(CURDIR)/.cache/servers

PYTHON := $(CURDIR)/.cache/python
PYTHON_REQUIREMENTS := zeroconf==0.154.0 ifaddr==0.2.0 websockets==17.4 openapi-spec-validator==0.9.0 mcp==2.4.1 zstandard==0.26.0

# The JavaScript client. Its benchmark has its own dependencies, which tests do not need.
JS := relay/client/js
JS_MODULES := $(JS)/node_modules/.package-lock.json
JS_BENCH_MODULES := $(JS)/bench/node_modules/.package-lock.json

# Makes a target that needs Node. Without Node it says so, and fails only in CI.
if-node = if scripts/check-node.sh; then $(MAKE) --no-print-directory $1; else [[ $$CI != true ]] && echo "Skipping make $1."; fi

# An optional folder of further Rust clients for make interop; see scripts/interop.sh.
INTEROP ?=

# Prints the path of a real S3 server. It needs micromamba.
FIND_WEED := scripts/conda-tool.sh seaweedfs 4.18 weed HEARTH_WEED

# Likewise for an rclone that is newer than Debian's.
FIND_RCLONE := scripts/conda-tool.sh rclone 1.73 rclone HEARTH_RCLONE

# How long each fuzz target runs, and a pattern that selects targets.
FUZZTIME ?= 20s
FUZZ ?= .

# The published relay that the benchmark compares with, and flags for the benchmark.
PEER_VERSION := 0.9.0
BENCH ?=

# Number of kills in the soak test; 1,000 take over 20 minutes on two cores.
SOAK_KILLS ?= 1000

# Number of seeds, and of steps for each, in the long test of mishaps.
SOAK_SEEDS ?= 20
SOAK_STEPS ?= 300

# An old Go reports only a syntax error in go.mod.
.PHONY: check-go
check-go:
	@scripts/check-go.sh
build manual test lint compat soak fuzz schemas bench $(HEADLESS:%=headless/%): check-go

##@ Getting started

.PHONY: run
run: build manual ## Install build dependencies, build and start Hearth
ifeq ($(EDITION),headless)
	bin/hearth serve
else ifneq ($(MAC),)
	@packaging/bundle-macos.sh bin/hearth bin/manual bin/$(BUNDLE)
	open bin/$(BUNDLE)
else
	@scripts/start.sh bin/hearth
endif

# A file system in memory, if it has 4 GB free and may run programs. The quick tests create
# and sync many small files, and make test-all repeats them on the disk.
MEMORY_TMP = $(shell grep -s ' /dev/shm ' /proc/mounts | grep -qv noexec && df -Pk /dev/shm | awk 'NR == 2 && $$4 > 4e6 { print $$6 }')

# Fewer garbage collections save a tenth of the time to compile, link and test.
.PHONY: test check
check: test # released name
test: export GOGC ?= 400
test: export TMPDIR ?= $(or $(MEMORY_TMP),/tmp)
test: ## Run the quick tests, or those of PKG=./ui/...; needs only Go
	@go test -short $(TEST_FLAGS) -p $(TEST_JOBS) $(PKG)
	@echo
	@echo "The quick tests passed. make test-all adds the long tests, the race detector, JavaScript,"
	@echo "browsers, real windows, mDNS between namespaces and failing disks. It needs root and Debian packages."

.PHONY: build
build: ## Build bin/hearth; DEBUG=1 keeps the debug info
	@[[ -e bin/hearth ]] || echo "The first build takes several minutes."
ifeq ($(EDITION),headless)
	CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o bin/hearth ./app
else
	@scripts/build-deps.sh
	go build $(BUILD_FLAGS) -tags $(WINDOW_TAGS) -o bin/hearth ./app
endif

.PHONY: manual
manual: ## Render the manual into bin/manual
	@rm -rf bin/manual
	@mkdir -p bin
	@umask 022 && GOOS= GOARCH= go run -trimpath -buildvcs=false ./internal/manual/generate '$(VERSION)' bin/manual

.PHONY: install
install: build manual ## Install Hearth under PREFIX; with HEADLESS_ONLY=1, without the window
	@scripts/install.sh $(EDITION) bin/hearth bin/manual

.PHONY: uninstall
uninstall: ## Remove Hearth from PREFIX and keep its data
	@scripts/install.sh remove

.PHONY: clean
clean: ## Remove build output; tools stay in ~/.cache/hearth-build
	rm -rf bin dist .cache $(JS)/{,bench/}{dist,node_modules}

.PHONY: help
help: ## List the targets
	@awk -F ':.*## ' '/^##@ / { printf "%s%s:\n", gap, substr($$0, 5); gap = "\n" } \
		/^[a-z-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

##@ Checking a change

.PHONY: lint
lint: export GOFLAGS += -trimpath # Shares the build cache with the tests.
lint: ## Check format, code, known vulnerabilities and scripts
	@scripts/apt-install.sh shellcheck
	@scripts/go-tool.sh mvdan.cc/gofumpt v0.12.0
	@scripts/go-tool.sh github.com/golangci/golangci-lint/v2/cmd/golangci-lint v2.15.0
	@scripts/go-tool.sh golang.org/x/vuln/cmd/govulncheck v1.9.0
	shellcheck {scripts,bench,packaging,packaging/wine}/*.sh packaging/{postinst,postrm,prerm} assets/completion/*.bash .ci/run
	@unformatted=$$(.cache/bin/gofumpt -l .) && [[ -z $$unformatted ]] || \
		{ echo "Not formatted with gofumpt:" $$unformatted; exit 1; }
	.cache/bin/golangci-lint run
	.cache/bin/golangci-lint run --build-tags headless $(HEADLESS_PACKAGES)
	scripts/vulncheck.sh .cache/bin/govulncheck -tags $(TEST_TAGS) ./...
	+@$(call if-node,lint-js)

.PHONY: lint-js
lint-js: $(JS_MODULES) $(JS_BENCH_MODULES) ## Check the types, format and code of the JavaScript client
	npm --prefix $(JS) run lint
	npm --prefix $(JS)/bench run lint

.PHONY: test-deps
test-deps:
	@scripts/test-deps.sh $(SERVERS)
	@scripts/python-venv.sh $(PYTHON) $(PYTHON_REQUIREMENTS)

# The last steps of make test-all. Each can be repeated by itself afterwards.
TEST_STEPS := $(WHOLE_PROGRAM:./%=test/%) test/js test/no-race $(if $(RACE_SHORT),test/race-short)

# These targets ask for the tests that need root; see internal/testutil/needtest.
test-all $(TEST_STEPS) test-js compat interop interop-phones screenshots: export HEARTH_TEST_ALL := 1

# As in CI, a missing tool or right fails these targets instead of skipping a test.
release-check interop interop-phones: export CI := true

# Without GORACE, every command that a test runs waits a second before it exits.
test-all $(TEST_STEPS): export GORACE ?= atexit_sleep_ms=0
test-all $(TEST_STEPS): export HEARTH_BIN := $(CURDIR)/bin/hearth
test-all $(TEST_STEPS): export HEARTH_PYTHON := $(PYTHON)/bin/python
test-all $(TEST_STEPS): export PATH := $(SERVERS):$(PATH)

.PHONY: test-all
test-all: build test-deps ## Run all tests; installs Debian packages, and needs root
	go test $(RACE) $(TEST_FLAGS) -p $(TEST_JOBS) -skip '$(NO_RACE)|$(ALONE)' $(call packages-except,$(WHOLE_PROGRAM) $(RACE_SHORT))
	go test $(RACE) $(TEST_FLAGS) -p 1 -run '$(ALONE)' $(call packages-with,$(ALONE))
	$(MAKE) --no-print-directory $(if $(can-confine),-j 2 --output-sync=target CONFINE=1,-j 1) $(TEST_STEPS)
	@[[ $$CI == true ]] || echo "Any test that lacks a program or a right was skipped. CI=true makes it fail instead."
	@((EUID == 0)) || echo "This user is not root, so the tests of namespaces, disks and other users were skipped."

# Is not empty for root, except in most containers.
can-confine = $(shell ((EUID == 0)) && scripts/confine.sh echo yes 2>/dev/null)
EXEC = $(if $(CONFINE),-exec "'$(CURDIR)/scripts/confine.sh'")

.PHONY: $(TEST_STEPS)
$(CONFINED:./%=test/%): test/%:
	go test $(RACE) $(TEST_FLAGS) $(EXEC) -skip '$(NO_RACE)|$(ALONE)' ./$*
$(MULTICAST:./%=test/%): test/%:
	scripts/rerun.sh go test $(RACE) $(TEST_FLAGS) $(EXEC) ./$*
$(WINDOW:./%=test/%): test/%:
	scripts/rerun.sh go test $(TEST_FLAGS) $(EXEC) -count 1 ./$*
$(MISHAPS:./%=test/%): test/%:
	go test $(TEST_FLAGS) $(EXEC) -count 1 ./$*
test/js:
	+@$(call if-node,test-js)
test/no-race:
	go test $(TEST_FLAGS) -run '$(NO_RACE)' $(filter-out $(RACE_SHORT:%=%/),$(call packages-with,$(NO_RACE)))
test/race-short: # Without -count, Go needs a minute to note the files that these tests have opened.
	go test $(TEST_FLAGS) -p 1 -count 1 -skip '$(ALONE)' $(RACE_SHORT)
	go test $(RACE) $(TEST_FLAGS) -p 1 -count 1 -short $(RACE_SHORT)

.PHONY: test-js
test-js: export HEARTH_BIN ?= $(CURDIR)/bin/hearth
test-js: export HEARTH_GO_READER := $(CURDIR)/.cache/js/reader
test-js: $(JS_MODULES) $(if $(HEARTH_BIN),,build) ## Test the JavaScript client in Node and Chromium, and with Go
	@scripts/apt-install.sh chromium iproute2
	go build -trimpath -buildvcs=false -o .cache/js/reader $(INTEROP_PACKAGE)/reader
	$(if $(CONFINE),scripts/confine.sh) npm --prefix $(JS) test
	go test $(TEST_FLAGS) $(EXEC) -count 1 -run 'JavaScript|GoContinues' $(INTEROP_PACKAGE) -args -hearth "$$HEARTH_BIN" -js '$(CURDIR)/$(JS)'
	$(if $(CONFINE),scripts/confine.sh) npm --prefix $(JS) run test:browser

.PHONY: compat
compat: ## Check the Go API, stored data and JSON output against the releases
	@scripts/go-tool.sh golang.org/x/exp/cmd/apidiff v0.0.0-20261121134650-e1094eeca1b5
	scripts/compat.sh .cache/bin/apidiff $(TEST_TAGS) $(RELEASES)

.PHONY: soak
soak: ## Check for data loss after SOAK_KILLS kills, SOAK_SEEDS series of SOAK_STEPS mishaps, and each kind of damage
	HEARTH_KILLS=$(SOAK_KILLS) go test -race -tags $(TEST_TAGS) -run '^TestKill$$' -count 1 -timeout 3h -v ./relay/internal/faulttest
	HEARTH_PAGE_FLIPS=5 go test $(TEST_FLAGS) -run '^TestRepair(EachPage|InterruptedAtEachStep)$$' -count 1 -timeout 3h -v ./relay/internal/faulttest
	CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/soak/hearth ./app
	HEARTH_BIN=$(CURDIR)/.cache/soak/hearth HEARTH_MISHAP_SEEDS=$(SOAK_SEEDS) HEARTH_MISHAP_STEPS=$(SOAK_STEPS) \
		go test $(TEST_FLAGS) -run '^TestMishaps$$' -count 1 -timeout 3h -v $(MISHAPS)
	HEARTH_BIN=$(CURDIR)/.cache/soak/hearth HEARTH_DAMAGE_ALL=1 \
		go test $(TEST_FLAGS) -run '^TestDamage$$' -count 1 -timeout 3h -v $(MISHAPS)

.PHONY: fuzz
fuzz: ## Fuzz each target, or those that FUZZ matches, for FUZZTIME
	scripts/fuzz.sh $(FUZZTIME) '$(FUZZ)' -trimpath -vet=off -tags $(TEST_TAGS)

.PHONY: interop
interop: build build-js test-deps ## Test with the Rust and JavaScript clients, efema-server, ntfy, Mosquitto, SeaweedFS, rclone and Joplin; needs root
	@scripts/client-interop.sh bin/hearth $(PEER_VERSION) -timeout $(TEST_TIMEOUT)
	$(if $(INTEROP),scripts/interop.sh bin/hearth $(INTEROP))
	ntfy=$$(scripts/conda-tool.sh ntfy 2.21.0 ntfy HEARTH_NTFY) && HEARTH_NTFY=$$ntfy HEARTH_BIN=$(CURDIR)/bin/hearth \
		go test $(TEST_FLAGS) -count 1 -run Ntfy ./app/internal/server ./app/internal/windowtest
	HEARTH_MOSQUITTO_DIR='$(SERVERS)' go test $(TEST_FLAGS) -count 1 -run Mosquitto ./app
	weed=$$($(FIND_WEED)) && rclone=$$($(FIND_RCLONE)) && \
		HEARTH_WEED=$$weed HEARTH_RCLONE=$$rclone HEARTH_BIN=$(CURDIR)/bin/hearth go test $(TEST_FLAGS) -count 1 -run SeaweedFS ./app
	$(MAKE) --no-print-directory interop-phones

# Joplin's first installation takes about five minutes.
.PHONY: interop-phones
interop-phones: CONFINE = $(can-confine)
interop-phones: ## Test WebDAV with litmus, a recent rclone, npm's webdav and Joplin; needs Node
	@scripts/apt-install.sh litmus rclone iproute2 g++ python3
	rclone=$$($(FIND_RCLONE)) && webdav=$$(scripts/npm-tool.sh webdav 5.11.0) && joplin=$$(scripts/npm-tool.sh joplin 3.5.1 sqlite3) && \
		HEARTH_RCLONE=$$rclone HEARTH_WEBDAV=$$webdav HEARTH_JOPLIN=$$joplin \
		go test $(TEST_FLAGS) $(EXEC) -count 1 -run '^Test(Litmus|Rclone|NpmWebDAV|Joplin)$$' ./app/internal/phones

##@ Generated files and the JavaScript client

.PHONY: schemas
schemas: ## Regenerate the JSON Schemas, OpenAPI document and MCP tool list
	go generate ./relay/reflex/schemas

.PHONY: screenshots
screenshots: export HEARTH_BIN := $(CURDIR)/bin/hearth
screenshots: CONFINE := 1
screenshots: build test-deps ## Renew the pictures in docs, and save each screen in bin/screenshots; needs root
	scripts/confine.sh scripts/screenshots.sh bin/hearth bin/screenshots
	cp bin/screenshots/overview.png docs/window.png
	cp bin/screenshots/events.png docs/events.png
	go test $(TEST_FLAGS) $(EXEC) -count 1 -run 'Guide$$' $(WINDOW) -pictures '$(CURDIR)/docs/images'

.PHONY: build-js
build-js: $(JS_MODULES)
	rm -rf $(JS)/dist
	npm --prefix $(JS) run build

.PHONY: js
js: build-js ## Pack the JavaScript client into dist; needs Node
	@mkdir -p dist
	cd $(JS) && npm pack --ignore-scripts --loglevel warn --pack-destination '$(CURDIR)/dist'

.PHONY: example-js
example-js: $(JS_MODULES) ## Serve the JavaScript example, a shopping list; needs a running relay
	npm --prefix $(JS) run example

# npm writes this file last.
%/node_modules/.package-lock.json: %/package.json %/package-lock.json
	@scripts/check-node.sh
	cd $* && npm ci --ignore-scripts --no-audit --no-fund

##@ Packages and releases

.PHONY: package-macos
package-macos: $(if $(MAC),build manual) ## Build dist/Hearth.app; needs a Mac
	@[[ -n "$(MAC)" ]] || { echo "The macOS window needs Apple's SDK: run make package-macos on a Mac." >&2; exit 1; }
	packaging/bundle-macos.sh bin/hearth bin/manual dist/$(BUNDLE)

.PHONY: headless
headless: $(HEADLESS:%=headless/%) ## Cross-compile the program without the window

# On Raspberry Pi OS, armhf includes the ARMv6 of the Pi 1 and Zero. Go's default is ARMv7.
headless/linux/arm: export GOARM := 6

# One target per platform, so that a failure names it.
.PHONY: $(HEADLESS:%=headless/%)
$(HEADLESS:%=headless/%): headless/%:
	CGO_ENABLED=0 GOOS=$(*D) GOARCH=$(*F) go build $(BUILD_FLAGS) -tags headless \
		-o bin/hearth-$(*D)-$(*F)$(if $(filter windows,$(*D)),.exe) ./app

.PHONY: package
package: build headless manual ## Build the Debian packages, also for ARM, and the archives in dist
	@scripts/apt-install.sh $(PACKAGE_PACKAGES)
	packaging/package.sh '$(VERSION)' $(HEADLESS)

.PHONY: package-test
package-test: package ## Install the Debian packages in a clean Debian, use and remove them; needs root
	@scripts/apt-install.sh $(PACKAGE_TEST_PACKAGES)
	$(CHECK_PACKAGES) dist/hearth*.deb dist/hearth-*.tar.xz dist/hearth-*-headless-*
	@mkdir -p .cache/package-test
	@packaging/clean-debian.sh .cache/clean-debian.tar dist/hearth_*.deb
	scripts/confine.sh packaging/package-test.sh dist/hearth_*.deb dist/hearth-headless_*_$$(dpkg --print-architecture).deb \
		dist/hearth-*-headless-linux-$$(go env GOARCH).tar.gz .cache/clean-debian.tar .cache/package-test

.PHONY: test-arm
test-arm: CONFINE := 1
test-arm: export CI := true
test-arm: export HEARTH_TEST_ALL := 1
test-arm: headless/linux/amd64 headless/linux/arm64 headless/linux/arm ## Test both ARM programs under qemu-user; needs root
	@scripts/apt-install.sh qemu-user iproute2
	HEARTH_HEADLESS_DIR='$(CURDIR)/bin' go test $(TEST_FLAGS) $(EXEC) -count 1 -run '^TestARM$$' ./app
	CGO_ENABLED=0 GOARCH=arm GOARM=6 go test $(TEST_FLAGS) -exec 'qemu-arm -cpu arm1176' -run '^TestLateDate' ./app/internal/foldersync

.PHONY: package-windows
package-windows: headless/windows/amd64 manual ## Cross-build the Windows installer and zip in dist
	@scripts/apt-install.sh $(MINGW_PACKAGE) nsis imagemagick zip
	packaging/package-windows.sh bin/hearth-windows-amd64.exe '$(LDFLAGS)'

.PHONY: test-windows
test-windows: package-windows smoke-windows ## Install, use and uninstall the Windows package under Wine; needs root
	@scripts/apt-install.sh xvfb openbox xdotool tesseract-ocr libgl1 libgl1-mesa-dri fonts-wine unzip
	$(CHECK_PACKAGES) dist/hearth-$(VERSION)-windows-amd64.zip
	@mkdir -p .cache/$@
	$(WINE_TEST) packaging/wine/desktop.sh dist/hearth-*-setup.exe bin/hearth-linux-amd64 .cache/$@

.PHONY: smoke-windows
smoke-windows: headless/windows/amd64 headless/linux/amd64 ## Test the headless Windows program under Wine; needs root
	@scripts/apt-install.sh $(WINE_PACKAGES)
	CGO_ENABLED=0 GOOS=windows go test -c -trimpath -vet=off -o .cache/$@/ ./relay/durable ./relay/reflex/actions
	$(WINE_TEST) packaging/wine/headless.sh bin/hearth-windows-amd64.exe bin/hearth-linux-amd64 .cache/$@

.PHONY: folders-windows
folders-windows: ## Run the folder tests under Wine, or those that RUN matches; needs root
	@scripts/apt-install.sh $(WINE_PACKAGES)
	CGO_ENABLED=0 GOOS=windows go test -c -trimpath -vet=off -o .cache/$@/ ./app/internal/foldersync ./app/internal/folderwatch
	$(WINE_TEST) packaging/wine/folders.sh .cache/$@ -test.short -test.run '$(RUN)'

# Each step has its own make, so that the steps run in order, also with -j.
.PHONY: release-check
release-check: ## Test with the race detector throughout, real peers, the Debian packages, ARM and Wine; needs root
	$(MAKE) test-all RACE_SHORT=
	$(MAKE) interop
	$(MAKE) package-test
	$(MAKE) test-arm
	$(MAKE) test-windows
	$(MAKE) folders-windows

##@ Benchmarks

.PHONY: bench
bench: ## Benchmark Hearth against efema-server; BENCH=-quick takes a minute
	@scripts/bench-peer.sh efema-server $(PEER_VERSION) .cache/bench
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@go build -trimpath -buildvcs=false -o .cache/bench/bin/bench ./bench
	@.cache/bench/bin/bench -hearth .cache/bench/bin/hearth -published .cache/bench/bin/efema-server \
		-data .cache/bench $(BENCH)
	@go test -run '^$$' -bench 'BenchmarkEvaluate|BenchmarkRuns' ./relay/reflex/rules ./relay/reflex/engine ./relay/reflex/engine/runs

.PHONY: bench-packages bench-rooms
bench-rooms: bench-packages # released name
bench-packages: ## Run the Go benchmarks of the relay's packages
	go test -run '^$$' -bench . -benchmem ./relay/...

.PHONY: bench-client
bench-client: ## Benchmark the Go client against the Rust client
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@scripts/client-interop.sh .cache/bench/bin/hearth $(PEER_VERSION) -run '^$$' -bench . -benchtime 3x

.PHONY: bench-js
bench-js: $(JS_MODULES) $(JS_BENCH_MODULES) ## Benchmark the Yjs provider against y-websocket
	@scripts/apt-install.sh chromium
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@npm --prefix $(JS)/bench --silent start -- '$(CURDIR)/.cache/bench/bin/hearth' '$(CURDIR)/.cache/bench'

.PHONY: bench-folders
bench-folders: ## Benchmark hearth sync against Syncthing; needs root; BENCH="-only photos" selects scenarios
	@scripts/apt-install.sh syncthing iproute2
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@go build -trimpath -buildvcs=false -o .cache/bench/bin/folders ./bench/folders
	@scripts/confine.sh .cache/bench/bin/folders -tree "$$(go env GOROOT)/src" $(BENCH) .cache/bench/bin/hearth $(CURDIR)/.cache/bench

.PHONY: bench-phones
bench-phones: ## Benchmark WebDAV for phones against rclone; needs root; BENCH="-shrink 10" is a quick check
	@scripts/apt-install.sh rclone iproute2
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@go build -trimpath -buildvcs=false -o .cache/bench/bin/folders ./bench/folders
	@scripts/confine.sh .cache/bench/bin/folders -only phone-list,phone-upload,phone-download,phone-memory,phone-thumbnails $(BENCH) \
		.cache/bench/bin/hearth $(CURDIR)/.cache/bench

.PHONY: bench-page
bench-page: $(JS_MODULES) ## Time the first screen of 10,000 photos on the page for phones; needs root
	@scripts/apt-install.sh chromium iproute2
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@scripts/confine.sh env HEARTH_BIN='$(CURDIR)/.cache/bench/bin/hearth' node $(JS)/test/browser/phones.bench.js

.PHONY: bench-buckets
bench-buckets: ## Benchmark off-site backups against restic, and blobs in a bucket; needs root; BENCH="-mb 100" scales it
	@scripts/apt-install.sh restic age time iproute2
	@CGO_ENABLED=0 go build $(BUILD_FLAGS) -tags headless -o .cache/bench/bin/hearth ./app
	@weed=$$($(FIND_WEED)) && scripts/confine.sh bench/buckets.sh $(BENCH) .cache/bench/bin/hearth "$$weed" .cache/bench

.PHONY: bench-read
bench-read: build ## Benchmark hearth read against sqlite3
	@scripts/apt-install.sh sqlite3
	@go run -trimpath -buildvcs=false ./bench/read bin/hearth

.PHONY: bench-window
bench-window: build ## Benchmark the window on a virtual display
	@scripts/apt-install.sh xvfb openbox xdotool libgl1-mesa-dri fonts-dejavu-core
	@mkdir -p .cache/bench/bin
	@go build -trimpath -buildvcs=false -o .cache/bench/bin/window ./bench/window
	@.cache/bench/bin/window bin/hearth
