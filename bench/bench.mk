# The benchmarks. BENCH holds flags for them. The Makefile at the top includes this file.

##@ Benchmarks

bench-program: check-go
	@$(BUILD_HEADLESS) -o .cache/bench/bin/hearth ./app

bench: bench-program ## Benchmark Hearth against efema-server; BENCH=-quick takes a minute
	@scripts/bench-peer.sh efema-server $(PEER_VERSION) .cache/bench
	@go build -o .cache/bench/bin/bench ./bench
	@.cache/bench/bin/bench -hearth .cache/bench/bin/hearth -published .cache/bench/bin/efema-server \
		-data .cache/bench $(BENCH)
	@go test -run '^$$' -bench 'BenchmarkEvaluate|BenchmarkRuns' ./relay/automation/rules ./relay/automation/engine ./relay/automation/runs

bench-packages: ## Run the Go benchmarks of the relay's packages
	go test -run '^$$' -bench . -benchmem ./relay/...

bench-client: bench-program ## Benchmark the Go client against the Rust client
	@scripts/client-interop.sh .cache/bench/bin/hearth $(PEER_VERSION) -run '^$$' -bench . -benchtime 3x

bench-js: bench-program $(JS_MODULES) $(JS_BENCH_MODULES) ## Benchmark the Yjs provider against y-websocket
	@scripts/apt-install.sh chromium
	@npm --prefix $(JS)/bench --silent start -- '$(CURDIR)/.cache/bench/bin/hearth' '$(CURDIR)/.cache/bench'

bench-folders: bench-program ## Benchmark hearth sync against Syncthing; needs root; BENCH="-only photos" selects scenarios
	@scripts/apt-install.sh syncthing iproute2
	@go build -o .cache/bench/bin/folders ./bench/folders
	@scripts/confine.sh .cache/bench/bin/folders -tree "$$(go env GOROOT)/src" $(BENCH) .cache/bench/bin/hearth $(CURDIR)/.cache/bench

bench-phones: bench-program ## Benchmark WebDAV for phones against rclone; needs root; BENCH="-shrink 10" is a quick check
	@scripts/apt-install.sh rclone iproute2
	@go build -o .cache/bench/bin/folders ./bench/folders
	@scripts/confine.sh .cache/bench/bin/folders -only phone-list,phone-upload,phone-download,phone-memory,phone-thumbnails $(BENCH) \
		.cache/bench/bin/hearth $(CURDIR)/.cache/bench

bench-page: bench-program $(JS_MODULES) ## Time a tapped photo, and the first screen of 10,000 photos, on the page for phones; needs root
	@scripts/apt-install.sh chromium iproute2
	@scripts/confine.sh env HEARTH_BIN='$(CURDIR)/.cache/bench/bin/hearth' node $(JS)/test/browser/phones.bench.js

bench-buckets: bench-program ## Benchmark off-site backups against restic, and blobs in a bucket; needs root; BENCH="-mb 100" scales it
	@scripts/apt-install.sh restic age time iproute2
	@weed=$$($(FIND_WEED)) && scripts/confine.sh bench/buckets.sh $(BENCH) .cache/bench/bin/hearth "$$weed" .cache/bench

bench-read: build ## Benchmark hearth read against sqlite3 and DuckDB
	@scripts/apt-install.sh sqlite3 python3 python3-venv
	@scripts/python-venv.sh .cache/bench/python duckdb==2.0.1
	@go run ./bench/read $(BENCH) bin/hearth .cache/bench/python/bin/python

bench-growth: bench-program ## Compare the CPU time of everyday commands in a house, and in one of ten times its size
	@go test ./bench/read -run '^$$' -bench Growth -benchtime 2s -timeout 30m -hearth '$(CURDIR)/.cache/bench/bin/hearth'

bench-window: build ## Benchmark the window on a virtual display
	@scripts/apt-install.sh xvfb openbox xdotool libgl1-mesa-dri fonts-dejavu-core
	@mkdir -p .cache/bench/bin
	@go build -o .cache/bench/bin/window ./bench/window
	@.cache/bench/bin/window bin/hearth

.PHONY: bench-program bench bench-packages bench-client bench-js bench-folders bench-phones bench-page bench-buckets bench-read bench-growth bench-window
