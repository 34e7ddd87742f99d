# `make help` lists the targets, and CONTRIBUTING.md says what to run when.

SHELL := /bin/bash
.DEFAULT_GOAL := help

# The released commits, oldest first. Every later version opens their data.
RELEASES := c61a278 b89316e 213324a b6e79b0 a303edc2 31ff9eb0 05c823c4 9a15ed14 a218ad97 7879fb6c 9c6f88b7 586a1b78 740c7126

# All go commands, also those in scripts and tests, get the same flags and so share the build cache.
# add-flags keeps the user's flags, and adds no flag twice. VCS stamping fails in a clone of another user.
go-env = $(or $($1),$(shell cd / && go env $1 2>/dev/null))
add-flags = $(strip $(filter-out $2,$(call go-env,$1)) $2)
override GOFLAGS := $(call add-flags,GOFLAGS,-trimpath -buildvcs=false)

# cgo classifies each C name by provoking an error about this undeclared name. For OpenGL's 5,756 names,
# GCC spends three minutes on that. With the macro, it needs seconds, and cgo generates the same code.
override CGO_CPPFLAGS := $(call add-flags,CGO_CPPFLAGS,-D__cgo_undefined__2=_GoString_)
export GOFLAGS CGO_CPPFLAGS

# Version stamps. The date is the commit date, so that builds are reproducible.
VERSION := $(shell scripts/app-info.sh Version)
COMMIT := $(shell git rev-parse HEAD 2>/dev/null || echo unknown)
DATE := $(shell git log -1 --format=%cI 2>/dev/null || echo unknown)
LDFLAGS := -X hearth/internal/base/version.Current=$(VERSION) -X main.commit=$(COMMIT) -X main.date=$(DATE)

# DEBUG=1 generates symbols and debug info for a debugger. Panics show line numbers without them.
ifeq ($(filter-out 0,$(DEBUG)),)
LDFLAGS += -s -w
override GOFLAGS := $(call add-flags,GOFLAGS,-gcflags=all=-dwarf=false)
export CGO_CFLAGS := $(filter-out -g,$(call go-env,CGO_CFLAGS))
endif

# x11: without it, Fyne also needs the Wayland headers, and KDE gets a native Wayland window, which
# RequestFocus cannot raise for the tray or a second start. migrated_fynedo: other goroutines call
# Fyne only through fyne.Do. ci: tests use Fyne's test driver, which needs no C compiler.
MAC := $(filter Darwin,$(shell uname))
WINDOW_TAGS := $(if $(MAC),migrated_fynedo,x11,migrated_fynedo)
TEST_TAGS := ci,migrated_fynedo
BUNDLE := $(shell scripts/app-info.sh Name).app
BUILD_HEADLESS = CGO_ENABLED=0 go build -ldflags '$(LDFLAGS)' -tags headless

# Where make install puts Hearth. HEADLESS_ONLY=1 builds without the window, which needs only Go.
PREFIX ?= $(if $(filter 0,$(shell id -u)),/usr/local,$(HOME)/.local)
export PREFIX DESTDIR
EDITION := $(if $(filter-out 0,$(HEADLESS_ONLY)),headless,desktop)

# An old Go reports only a syntax error in go.mod.
check-go:
	@scripts/check-go.sh
build build-tested manual test lint typecheck-windows typecheck-macos compat compat-quick soak fuzz schemas: check-go

##@ Getting started

run: build manual ## Install build dependencies, build and start Hearth
ifeq ($(EDITION),headless)
	bin/hearth serve
else ifneq ($(MAC),)
	@packaging/bundle-macos.sh bin/hearth bin/manual bin/$(BUNDLE)
	open bin/$(BUNDLE)
else
	@scripts/start.sh bin/hearth
endif

demo: build manual ## Open the window on a week of a generated house, a folder, three devices and a stuck app, in a temporary folder
	@go build -o .cache/bin/ ./scripts/internal/demo
	@.cache/bin/demo bin/hearth

# In the program under test, a folder in memory can act as a second disk. For sampled tests it also derives cheaper keys.
TESTED := .cache/tested/hearth
export TEST_LDFLAGS := -X hearth/internal/base/testhook.DiskMarker=.hearth-test-disk
build: PROGRAM := bin/hearth
build: OVERLAY :=
build-tested: PROGRAM := $(TESTED)
build-tested: LDFLAGS += $(TEST_LDFLAGS)
build-tested: OVERLAY = $(if $(HEARTH_TEST_SAMPLE),-overlay app/testdata/cheapkeys/overlay.json)

build: ## Build bin/hearth; DEBUG=1 keeps the debug info
build build-tested:
	@[[ -e bin/hearth || -e $(TESTED) ]] || echo "The first build takes a few minutes."
ifeq ($(EDITION),headless)
	$(BUILD_HEADLESS) $(OVERLAY) -o $(PROGRAM) ./app
else
	@scripts/build-deps.sh
	GOGC=$${GOGC:-400} go build -ldflags '$(LDFLAGS)' -tags $(WINDOW_TAGS) $(OVERLAY) -o $(PROGRAM) ./app
endif

manual: ## Render the manual into bin/manual
	@rm -rf bin/manual
	@mkdir -p bin
	@umask 022 && GOOS= GOARCH= go run ./internal/manual/generate '$(VERSION)' bin/manual

install: build manual ## Install Hearth under PREFIX; with HEADLESS_ONLY=1, without the window
	@scripts/install.sh $(EDITION) bin/hearth bin/manual

uninstall: ## Remove Hearth from PREFIX and keep its data
	@scripts/install.sh remove

schemas: ## Regenerate the JSON Schemas, OpenAPI document and MCP tool list
	go generate ./relay/automation/schemas

commands: ## Regenerate the manual's reference of commands from their help
	$(GO_TEST) -count 1 -run CommandReference ./app -update-commands

clean: ## Remove build output; tools stay in ~/.cache/hearth-build
	rm -rf bin dist .cache $(JS)/{,bench/}{dist,node_modules}

help: ## List the targets
	@awk -F ':.*## ' '/^##@ / { printf "%s%s:\n", gap, substr($$0, 5); gap = "\n" } \
		/^[a-z-]+:.*## / { printf "  %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

##@ Checking a change

# The timeout is per package, and generous because packages compete for the CPUs. make lint runs vet.
# The tag ci compiles the window's packages again, which takes a quarter less time without inlining.
GO_TEST := go test -vet=off -timeout 30m -tags $(TEST_TAGS) '-gcflags=hearth/ui/...=-l -dwarf=false'

# Two more packages than CPUs run at a time, because tests wait for the disk and for timers.
# Further threads in each compiler and linker would then only cost CPU time.
CPUS = $(shell getconf _NPROCESSORS_ONLN)
PARALLEL = -p $(shell echo $$(($(CPUS) + 2))) -toolexec 'env GOMAXPROCS=1'

# For the same reason, each package's quick tests get half of the CPUs. The other targets use all.
HALF_CPUS = -cpu $(shell echo $$((($(CPUS) + 1) / 2)))

# Gives root's tests their own namespaces; the script says which.
ISOLATE := -exec "'$(CURDIR)/scripts/isolate.sh'"

# SQLite is excluded from the race detector, which slows it tenfold. It is translated from C, and only one goroutine
# uses a connection at a time. Its Go wrapper keeps race detection but not pointer checks, which run for each byte of a blob.
# The driver modernc.org/sqlite also keeps race detection, because it instantiates the generic code of sync.Map. If the linker
# took a copy without race detection, every value in a sync.Map would look like a race.
RACE := -race '-gcflags=modernc.org/...=-race=false -dwarf=false' '-gcflags=modernc.org/sqlite=-d=checkptr=0 -dwarf=false' \
	'-gcflags=zombiezen.com/...=-d=checkptr=0 -dwarf=false'

# The packages whose goroutines share the most state. make test-race checks them, and make test-race-all the others too.
CONCURRENT := ./app/internal/folders/{foldersync,foldermanager,folderwatch,flowcontrol} ./app/internal/link ./relay/{.,backup,client,guard,store,streamhttp} \
	./relay/store/sqlite ./relay/automation/{.,engine,runs,eventhttp} ./discovery

# This package's long tests take a quarter of all CPU time. They run alone, because beside
# the others they would reach their timeout on a slow computer.
FOLDERSYNC := ./app/internal/folders/foldersync

# These packages have no quick tests, because they drive built programs.
WINDOW := ./app/internal/windowtest
MISHAPS := ./internal/e2e/mishaptest
INTEROP_PACKAGE := ./relay/client/internal/interop
PKG = $(call packages-except,$(WINDOW) $(MISHAPS) $(INTEROP_PACKAGE) ./internal/e2e/compat)
packages-except = $(filter-out $1,$(patsubst hearth/%,./%,$(TESTED_PACKAGES)))
TESTED_PACKAGES = $(shell go list -e -buildvcs=false -tags $(TEST_TAGS) -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...)
unexport PKG # or a make that a test starts would list the packages for each command

# A file system in memory, if it has 4 GB free and may run programs. Tests create and sync
# many small files, and make test-long repeats them all on the disk.
MEMORY_TMP = $(shell grep -s ' /dev/shm ' /proc/mounts | grep -qv noexec && df -Pk /dev/shm | awk 'NR == 2 && $$4 > 4e6 { print $$6 }')
test test-rest test-macos test-race: export TMPDIR ?= $(or $(MEMORY_TMP),/tmp)

# Some systems keep /tmp in memory too.
DISK_TMP = $(if $(shell grep -s ' /tmp tmpfs ' /proc/mounts),/var/tmp,/tmp)
test-long: export TMPDIR ?= $(DISK_TMP)

# Property tests draw the same cases in every run. RAPID_SEED=0 draws new ones.
export RAPID_SEED ?= 1

# Without GORACE, every command that a test runs waits a second before it exits.
export GORACE ?= atexit_sleep_ms=0

# Fewer garbage collections save a tenth of the time to compile, link and test.
test test-rest test-race lint compat compat-quick: export GOGC ?= 400

# These targets provide the programs that tests need, and ask for the tests that need root; see needtest.
FULL := test-long test-rest test-discovery test-race-all test-readme test-desktop
$(FULL): build-tested test-deps
$(FULL) test/% compat compat-quick: export HEARTH_TEST_ALL := 1
$(FULL) test/%: export HEARTH_BIN := $(CURDIR)/$(TESTED)
$(FULL) test/%: export HEARTH_PYTHON := $(CURDIR)/.cache/python/bin/python
$(FULL) test/%: export PATH := $(CURDIR)/.cache/servers:$(PATH)

# A test builds an app without a network, and that needs the modules of all platforms.
test-deps:
	@go mod download
	@scripts/test-deps.sh .cache/servers .cache/python

test: ## Run the quick tests, or those of PKG=./ui/...; needs only Go
	@set -o pipefail; $(GO_TEST) -short $(PARALLEL) $(HALF_CPUS) $(PKG) $(if $(RECORD),-json | go run ./scripts/internal/testrecord $(RECORD))
	@echo
	@echo "The quick tests passed. make test-all adds the long tests, the race detector, JavaScript,"
	@echo "browsers, real windows, mDNS between namespaces and failing disks. It needs root and Debian packages."

# Go's cache of test results ignores the user, so a result from root must not count.
test-as-user: ## Run the quick tests as an ordinary user, with root's caches; needs root
	GOFLAGS="$$GOFLAGS -count=1" scripts/as-user.sh $(MAKE) --no-print-directory test

test-macos: ## Run the quick tests with a Mac's temporary path, and then also with its code; needs Linux
	scripts/long-tmp.sh $(MAKE) --no-print-directory test
	scripts/imitate-macos.sh $(TEST_TAGS) scripts/long-tmp.sh $(MAKE) --no-print-directory test

lint: ## Check format, code, known vulnerabilities and scripts
	scripts/lint.sh $(TEST_TAGS)
	+@$(call if-node,lint-js)

typecheck-windows: ## Check the types of the program and its tests for Windows
	go run ./scripts/internal/typecheck windows -test -tags $(TEST_TAGS) ./{app,assets,discovery,internal,relay,ui}/...
	go run ./scripts/internal/typecheck windows -tags headless ./app ./scripts/internal/demo

typecheck-macos: ## The same for macOS, with its window and all packages of make test
	go run ./scripts/internal/typecheck darwin -test -tags $(TEST_TAGS) ./...
	go run ./scripts/internal/typecheck darwin -tags headless ./app
	go run ./scripts/internal/typecheck -cgo darwin -tags migrated_fynedo ./app

test-long: ## Run all Go tests except those of real windows, in full and on the disk; installs Debian packages, and needs root
	$(GO_TEST) $(ISOLATE) -count 1 $(PARALLEL) $(call packages-except,$(WINDOW) $(FOLDERSYNC) ./discovery)
	$(GO_TEST) $(ISOLATE) -count 1 $(FOLDERSYNC)
	$(MAKE) --no-print-directory test-discovery

# With RECORD=FOLDER, make test records the tests that it has run in full, and test-rest leaves out only those.
# The record loses the folders in ON_DISK, so that all their tests run again on the disk.
# The slowest packages start first, so that no CPU is idle at the end.
RECORD :=
ON_DISK := relay/store relay/datafolder relay/relaytest/faulttest internal/base/durable internal/data/diskspace app/internal/folders/folderwatch
SLOWEST := ./app $(MISHAPS) ./relay/relaytest/faulttest $(FOLDERSYNC) ./relay ./relay/backup
COMPLETE = $(filter-out $(foreach dir,$(ON_DISK),./$(dir) ./$(dir)/%),$(patsubst $(RECORD)/hearth/%/complete,./%,$(shell find $(RECORD) -type f -name complete)))
test-rest test-race: export HEARTH_TEST_SAMPLE := 1
test-rest: ## With RECORD=FOLDER, run the Go tests that make test RECORD=FOLDER has skipped or shortened; needs root
	cd $(or $(RECORD),$(error RECORD must name the record of make test))/hearth && rm -rf $(ON_DISK)
	$(GO_TEST) -exec "'$(CURDIR)/scripts/test-rest.sh' '$(abspath $(RECORD))' $(DISK_TMP)" -count 1 $(PARALLEL) \
		$(SLOWEST) $(call packages-except,$(SLOWEST) $(COMPLETE) $(WINDOW) ./discovery)

# The tests of discovery and of windows depend on multicast, a window manager or OCR, which cannot be
# made exact. So they never run beside the other Go packages, and a failed test runs once more.
test-discovery: ## Run the tests of mDNS between namespaces; needs root
	scripts/rerun.sh $(GO_TEST) $(ISOLATE) -count 1 ./discovery

test-race: ## Run the quick tests of the concurrent packages with the race detector
	$(GO_TEST) $(RACE) -short -count 1 $(PARALLEL) $(CONCURRENT)

# The race detector slows the tests of FOLDERSYNC severalfold, so its random test runs by itself.
test-race-all: ## Run the long tests of all packages with the race detector; needs root
	$(GO_TEST) $(RACE) $(ISOLATE) -count 1 -p 2 $(call packages-except,$(WINDOW) $(MISHAPS) $(FOLDERSYNC) ./discovery)
	$(GO_TEST) $(RACE) $(ISOLATE) -count 1 -skip '^TestModel$$' $(FOLDERSYNC)
	$(GO_TEST) $(RACE) $(ISOLATE) -count 1 -run '^TestModel$$' $(FOLDERSYNC)
	scripts/rerun.sh $(GO_TEST) $(RACE) $(ISOLATE) -count 1 ./discovery

test-readme: ## Follow the README in a real window; needs root
	scripts/rerun.sh $(GO_TEST) $(ISOLATE) -count 1 -run Readme $(WINDOW)

test-desktop: ## Run all tests of real windows; needs root
	scripts/rerun.sh $(GO_TEST) $(ISOLATE) -count 1 $(WINDOW)

test-all: ## Run test-long, test-race, test-js and test-desktop
	$(MAKE) --no-print-directory -j 1 test-long test-race test-js-if-node test-desktop
	@[[ $$CI == true ]] || echo "Any test that lacks a program or a right was skipped. CI=true makes it fail instead."

test/%: build-tested test-deps # the long tests of one package, as in make test/app, or make test/app WITH_RACE=1
	$(if $(filter discovery %/windowtest,$*),scripts/rerun.sh) $(GO_TEST) $(if $(WITH_RACE),$(RACE)) $(ISOLATE) -count 1 ./$*

# The releases are built without the window, so fixtures stand in for the window's files.
compat compat-quick: compat-window
compat-window: check-go
	$(GO_TEST) -run '^TestReleased' ./ui/internal/streamlog

compat: ## Open the data of all releases; check the Go API, output and mixed versions against the newest
	scripts/compat.sh 0 $(RELEASES)

compat-quick: ## The same with only the oldest and the newest release
	scripts/compat.sh $$(go env CGO_ENABLED) $(firstword $(RELEASES)) $(lastword $(RELEASES))

# Each step is a target of its own. As in CI, a missing tool or right fails a test instead of skipping it.
release-check: export CI := true
release-check: ## Run the checks that .ci/run leaves out or samples; needs root
	$(MAKE) -j 1 compat test-long test-macos test-race-all test-browser test-desktop interop package-test test-arm test-windows folders-windows

FUZZTIME ?= 20s
fuzz: ## Fuzz each target, or those that FUZZ matches, for FUZZTIME
	scripts/fuzz.sh $(FUZZTIME) '$(or $(FUZZ),.)' -vet=off -tags $(TEST_TAGS)

.PHONY: check-go run demo build build-tested manual install uninstall schemas commands clean help test-deps test test-as-user test-macos lint \
	typecheck-windows typecheck-macos $(FULL) test-race test-all compat compat-quick compat-window release-check fuzz

include relay/client/js/js.mk internal/e2e/e2e.mk packaging/packaging.mk bench/bench.mk
