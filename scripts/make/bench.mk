### Benchmarks

# With QUICK=1, a benchmark measures a few small cases for a moment, and leaves the manual as it is.
BENCH    = $(GO) test -run '^$$' -benchtime 1x $(if $(QUICK),-short)
OVERHEAD = ./cmd/reckon/e2e/overhead -doc=$(CURDIR)/docs/studies/performance.md $(if $(BASELINE),-baseline=$(abspath $(BASELINE)))

.PHONY: bench
bench: build bin/benchmark bin/reckon-without-deadlines ## run all Go benchmarks
	$(GO) test -run '^$$' -bench . -benchmem -timeout 60m $(if $(QUICK),-short -benchtime 1x) ./...

# The commands after the first are those of benchmarks that the manual names without a target.
.PHONY: bench-quick
bench-quick: ## start each benchmark behind a figure of the manual for a moment, except that of the lab
	$(MAKE) -k QUICK=1 bench-overhead bench-peak bench-scale bench-growth bench-shards bench-disks bench-links bench-kibishii bench-data
	$(BENCH) -short -bench '^Benchmark(OutageRates.*|PullRequestGate)$$' ./results/study/gate
	$(BENCH) -short -bench '^BenchmarkStream$$' ./reckon/check
	$(BENCH) -short -bench '^BenchmarkInjection$$/kill' ./reckon/runner/cluster
	$(BENCH) -short -bench '^BenchmarkSocketSample$$' ./reckon/runner/testbed
	$(BENCH) -short -bench '^BenchmarkCosts$$' ./systems/gossip/internal/recon

.PHONY: bench-links
bench-links: ## compare the emulated links with a plain bridge
	$(BENCH) -bench '^BenchmarkLinks$$$(if $(QUICK),/^bursts$$)' -timeout 15m ./reckon/link/userspace

.PHONY: bench-netem
bench-netem: build ## count a put's instructions under netem and under the switch, in the lab
	scripts/ci/netem-cost bin/reckon

.PHONY: bench-switch
bench-switch: build ## compare the switch's CPU time and lateness with those of BASELINE, another reckon
	$(if $(BASELINE),,$(error set BASELINE to the path of another reckon))
	$(BENCH) -bench '^BenchmarkSwitch$$' -timeout 15m $(OVERHEAD)

bin/benchmark: scripts/ci/peers/go.mod
	cd scripts/ci/peers && $(GO) build -ldflags '-s -w' -o $(CURDIR)/bin/benchmark go.etcd.io/etcd/v3/tools/benchmark

.PHONY: bench-overhead
bench-overhead: build ## measure the default links, and compare latency with plain loopback (11 min)
	$(BENCH) -bench '^BenchmarkDefaultLinks$$' -timeout 10m $(OVERHEAD) -links=userspace -repeats=5 -seconds=5
	$(BENCH) -bench '^BenchmarkOverhead$$' -timeout 30m $(OVERHEAD) -repeats=6

# The compiler reads a changed copy of one file, so the product needs no switch for this.
GENERATOR = reckon/runner/load/generator.go
.PHONY: bin/reckon-without-deadlines
bin/reckon-without-deadlines: build
	sed '/ctx, cancel := context.WithTimeout(ctx, g.Timeout)/,+1d' $(GENERATOR) >$@.txt
	! cmp -s $(GENERATOR) $@.txt
	echo '{"Replace": {"$(GENERATOR)": "$@.txt"}}' >$@.json
	$(GO) build -overlay $@.json -ldflags '$(LDFLAGS)' -o $@ ./cmd/reckon

.PHONY: bench-peak
bench-peak: bin/benchmark bin/reckon-without-deadlines ## compare peak throughput with etcd's benchmark (and BASELINE, another reckon; 5 min)
	$(BENCH) -bench '^BenchmarkPeak$$' -timeout 20m $(OVERHEAD)

.PHONY: bench-scale
bench-scale: build ## measure start-up (beside BASELINE, another reckon), large clusters and long records (15 min)
	$(BENCH) -bench '^BenchmarkStart$$' -timeout 15m $(OVERHEAD) -repeats=5
	$(BENCH) -bench '^Benchmark(Scale|Records)$$' -timeout 30m $(OVERHEAD) -repeats=1 -links=userspace

.PHONY: bench-growth
bench-growth: build ## measure how the CPU time of commands grows with their input (5 min)
	$(BENCH) -bench '^BenchmarkGrowth$$' -timeout 20m $(OVERHEAD) -repeats=3

.PHONY: bench-shards
bench-shards: build ## measure a matrix's overhead, its shards, and 3,000 simulated cells (beside BASELINE, another reckon; 4 min, 1.5 GB of disk)
	$(BENCH) -bench '^Benchmark(Shards|Drafts)$$' -timeout 30m $(OVERHEAD) -cells=3000

.PHONY: bench-disks
bench-disks: ## measure the cost of each kind of emulated disk
	$(BENCH) -bench '^BenchmarkDisks$$' -timeout 15m $(OVERHEAD)

.PHONY: bench-kibishii
bench-kibishii: ## measure Kibishii's generate and verify
	$(BENCH) -bench '^BenchmarkKibishii(Device)?$$' -timeout 15m ./workloads/kibishii
	$(BENCH) -bench '^Benchmark(Fleet|LargeFleet)$$' -timeout 15m ./workloads/kibishii/fleet

.PHONY: bench-data
bench-data: ## compare reckon data with cp and fio
	$(BENCH) -bench '^Benchmark(Aims|Tools)$$' -timeout 15m ./workloads/data/disk
