# The targets of the JavaScript client. The Makefile at the top includes this file.

##@ The JavaScript client

# The benchmark has its own dependencies, which tests do not need.
JS := relay/client/js
JS_MODULES := $(JS)/node_modules/.package-lock.json
JS_BENCH_MODULES := $(JS)/bench/node_modules/.package-lock.json

# Makes a target that needs Node. Without Node it says so, and fails only in CI.
if-node = if scripts/check-node.sh; then $(MAKE) --no-print-directory -j 1 $1; else [[ $$CI != true ]] && echo "Skipping make $1."; fi

lint-js: $(JS_MODULES) $(JS_BENCH_MODULES) ## Check the types, format and code of the JavaScript client
	npm --prefix $(JS) run lint
	npm --prefix $(JS)/bench run lint

test-js: test-node test-browser ## Run test-node and test-browser

test-js-if-node:
	+@$(call if-node,test-js)

test-node test-browser: export HEARTH_TEST_ALL := 1
test-node test-browser: export HEARTH_BIN ?= $(CURDIR)/bin/hearth
test-node test-browser: export HEARTH_GO_READER := $(CURDIR)/.cache/js/reader
test-node test-browser: $(JS_MODULES) js-reader $(if $(HEARTH_BIN),,build)

js-reader:
	@scripts/apt-install.sh iproute2
	go build -o .cache/js/reader $(INTEROP_PACKAGE)/reader

test-node: ## Test the JavaScript client in Node, and with the Go client
	scripts/isolate.sh --network npm --prefix $(JS) test
	$(GO_TEST) $(ISOLATE) -count 1 -run 'JavaScript|GoContinues' $(INTEROP_PACKAGE) -args -hearth "$$HEARTH_BIN" -js '$(CURDIR)/$(JS)'

test-browser: ## Test the JavaScript client and the page for phones in Chromium
	@scripts/apt-install.sh chromium libnss3-tools openssl
	scripts/isolate.sh --network npm --prefix $(JS) run test:browser

build-js: $(JS_MODULES)
	rm -rf $(JS)/dist
	npm --prefix $(JS) run build

js: build-js ## Pack the JavaScript client into dist; needs Node
	@mkdir -p dist
	cd $(JS) && npm pack --ignore-scripts --loglevel warn --pack-destination '$(CURDIR)/dist'

example-js: $(JS_MODULES) ## Serve the JavaScript example, a shopping list; needs a running relay
	npm --prefix $(JS) run example

# npm writes this file last.
%/node_modules/.package-lock.json: %/package.json %/package-lock.json
	@scripts/check-node.sh
	cd $* && npm ci --ignore-scripts --no-audit --no-fund

.PHONY: lint-js test-js test-js-if-node js-reader test-node test-browser build-js js example-js
