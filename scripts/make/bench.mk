### Benchmarks

.PHONY: bench
bench: ## run all Go benchmarks
	$(GO) test -run '^$$' -bench . -benchmem -timeout 60m ./...

.PHONY: bench-links
bench-links: ## compare the emulated links with a plain bridge
	$(GO) test -run '^$$' -bench '^BenchmarkLinks$$' -benchtime 1x -timeout 15m ./reckon/link/userspace

.PHONY: bench-netem
bench-netem: build ## count a put's instructions under netem and under the switch, in the lab
	scripts/ci/netem-cost bin/reckon

.PHONY: bench-switch
bench-switch: build ## compare the switch's CPU time with that of BASELINE, another reckon
	$(if $(BASELINE),,$(error set BASELINE to the path of another reckon))
	$(GO) test -run '^$$' -bench '^BenchmarkSwitchCPU$$' -benchtime 1x -timeout 15m ./cmd/reckon/e2e/overhead -baseline=$(abspath $(BASELINE))

bin/benchmark: scripts/ci/peers/go.mod
	cd scripts/ci/peers && $(GO) build -o $(CURDIR)/bin/benchmark go.etcd.io/etcd/v3/tools/benchmark

.PHONY: bench-overhead
bench-overhead: build ## compare latency with plain loopback (15 min)
	$(GO) test -run '^$$' -bench '^BenchmarkOverhead$$' -benchtime 1x -timeout 30m ./cmd/reckon/e2e/overhead -doc=$(CURDIR)/docs/performance.md

.PHONY: bench-peak
bench-peak: build bin/benchmark ## compare peak throughput with etcd's benchmark (4 min)
	$(GO) test -run '^$$' -bench '^BenchmarkPeak$$' -benchtime 1x -timeout 10m ./cmd/reckon/e2e/overhead -seconds=4 -within=285s -doc=$(CURDIR)/docs/performance.md

.PHONY: bench-scale
bench-scale: build ## measure start-up (beside BASELINE, another reckon), large clusters and long records (15 min)
	$(GO) test -run '^$$' -bench '^BenchmarkStart$$' -benchtime 1x -timeout 15m ./cmd/reckon/e2e/overhead -repeats=5 $(if $(BASELINE),-baseline=$(abspath $(BASELINE))) -doc=$(CURDIR)/docs/performance.md
	$(GO) test -run '^$$' -bench '^Benchmark(Scale|Records)$$' -benchtime 1x -timeout 30m ./cmd/reckon/e2e/overhead -repeats=1 -links=userspace -doc=$(CURDIR)/docs/performance.md

.PHONY: bench-growth
bench-growth: build ## measure how the CPU time of commands grows with their input (3 min)
	$(GO) test -run '^$$' -bench '^BenchmarkGrowth$$' -benchtime 1x -timeout 20m ./cmd/reckon/e2e/overhead -repeats=3 -doc=$(CURDIR)/docs/performance.md

.PHONY: bench-shards
bench-shards: build ## measure a matrix's overhead, its shards, and 10,000 simulated cells (beside BASELINE, another reckon; 10 min, 5 GB of disk)
	$(GO) test -run '^$$' -bench '^Benchmark(Shards|Drafts)$$' -benchtime 1x -timeout 30m ./cmd/reckon/e2e/overhead -cells=10000 $(if $(BASELINE),-baseline=$(abspath $(BASELINE))) -doc=$(CURDIR)/docs/performance.md

.PHONY: bench-disks
bench-disks: ## measure the cost of each kind of emulated disk
	$(GO) test -run '^$$' -bench '^BenchmarkDisks$$' -benchtime 1x -timeout 15m ./cmd/reckon/e2e/overhead

.PHONY: bench-kibishii
bench-kibishii: ## measure Kibishii's generate and verify
	$(GO) test -run '^$$' -bench '^BenchmarkKibishii(Device)?$$' -benchtime 1x -timeout 15m ./workloads/kibishii
	$(GO) test -run '^$$' -bench '^Benchmark(Fleet|LargeFleet)$$' -benchtime 1x -timeout 15m ./workloads/kibishii/fleet

.PHONY: bench-data
bench-data: ## compare reckon data with cp and fio
	$(GO) test -run '^$$' -bench '^Benchmark(Aims|Tools)$$' -benchtime 1x -timeout 15m ./workloads/data/disk
