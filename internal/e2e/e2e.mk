# The longest tests of the whole program. The Makefile at the top includes this file.

##@ Other programs, soak tests and pictures

# The published relay for protocol v1.
PEER_VERSION := 0.9.0

# These print the path of a real S3 server, and of an rclone that is newer than Debian's. They need micromamba.
FIND_WEED := scripts/conda-tool.sh seaweedfs 4.18 weed HEARTH_WEED
FIND_RCLONE := scripts/conda-tool.sh rclone 1.73 rclone HEARTH_RCLONE

CONFINED := -exec "'$(CURDIR)/scripts/confine.sh'"

interop interop-phones: export CI := true
interop interop-phones screenshots: export HEARTH_TEST_ALL := 1
interop screenshots: export HEARTH_BIN := $(CURDIR)/$(TESTED)

# INTEROP is an optional folder of further Rust clients; see scripts/interop.sh.
interop: build build-tested build-js test-deps ## Test with the Rust and JavaScript clients, efema-server, ntfy, Mosquitto, MicroPython, SeaweedFS, rclone and Joplin; needs root
	@scripts/client-interop.sh bin/hearth $(PEER_VERSION) -timeout 30m
	$(if $(INTEROP),scripts/interop.sh bin/hearth $(INTEROP))
	ntfy=$$(scripts/conda-tool.sh ntfy 2.21.0 ntfy HEARTH_NTFY) && \
		HEARTH_NTFY=$$ntfy $(GO_TEST) -count 1 -run Ntfy ./app/internal/server $(WINDOW)
	HEARTH_MOSQUITTO_DIR='$(CURDIR)/.cache/servers' $(GO_TEST) -count 1 -run Mosquitto ./app
	micropython=$$(scripts/conda-tool.sh micropython 1.29 micropython HEARTH_MICROPYTHON) && \
		HEARTH_MICROPYTHON=$$micropython $(GO_TEST) -count 1 -run MicroPython ./app
	weed=$$($(FIND_WEED)) && rclone=$$($(FIND_RCLONE)) && \
		HEARTH_WEED=$$weed HEARTH_RCLONE=$$rclone $(GO_TEST) -count 1 -run SeaweedFS ./app
	$(MAKE) --no-print-directory interop-phones

# Joplin's first installation takes about five minutes.
interop-phones: ## Test WebDAV with litmus, a recent rclone, npm's webdav and Joplin; needs Node
	@scripts/apt-install.sh litmus rclone iproute2 g++ python3
	rclone=$$($(FIND_RCLONE)) && webdav=$$(scripts/npm-tool.sh webdav 5.11.0) && joplin=$$(scripts/npm-tool.sh joplin 3.5.1 sqlite3) && \
		HEARTH_RCLONE=$$rclone HEARTH_WEBDAV=$$webdav HEARTH_JOPLIN=$$joplin \
		$(GO_TEST) -exec "'$(CURDIR)/scripts/isolate.sh' --network" -count 1 -run 'Litmus|Rclone|NpmWebDAV|Joplin' ./app/internal/folders/phones

# 1,000 kills take over 20 minutes on two cores.
SOAK_KILLS ?= 1000
SOAK_SEEDS ?= 20
SOAK_STEPS ?= 300

soak: LDFLAGS += $(TEST_LDFLAGS)
soak: ## Check for data loss after SOAK_KILLS kills, SOAK_SEEDS series of SOAK_STEPS mishaps, and each kind of damage
	HEARTH_KILLS=$(SOAK_KILLS) $(GO_TEST) -race -count 1 -timeout 3h -v -run '^TestKill$$' ./relay/relaytest/faulttest
	$(BUILD_HEADLESS) -o .cache/soak/hearth ./app
	HEARTH_BIN=$(CURDIR)/.cache/soak/hearth HEARTH_PAGE_FLIPS=5 \
		$(GO_TEST) -count 1 -timeout 3h -v -run '^TestRepair(EachPage|InterruptedAtEachStep)$$' ./relay/relaytest/faulttest
	HEARTH_BIN=$(CURDIR)/.cache/soak/hearth HEARTH_MISHAP_SEEDS=$(SOAK_SEEDS) HEARTH_MISHAP_STEPS=$(SOAK_STEPS) \
		$(GO_TEST) -count 1 -timeout 3h -v -run '^TestMishaps$$' $(MISHAPS)
	HEARTH_BIN=$(CURDIR)/.cache/soak/hearth HEARTH_DAMAGE_ALL=1 $(GO_TEST) -count 1 -timeout 3h -v -run '^TestDamage$$' $(MISHAPS)

screenshots: build-tested test-deps ## Renew the pictures in docs, and save each screen in bin/screenshots; needs root
	scripts/apt-install.sh xfce4-panel
	scripts/confine.sh scripts/screenshots.sh $(TESTED) bin/screenshots
	cp bin/screenshots/overview.png docs/images/window.png
	cp bin/screenshots/{events,tray}.png docs/images
	$(GO_TEST) $(CONFINED) -count 1 -run 'Guide$$' $(WINDOW) -pictures '$(CURDIR)/docs/images'

.PHONY: interop interop-phones soak screenshots
