### Nightly

# Every other target in this file needs a day in scripts/nightly. A test checks that.
.PHONY: nightly
nightly: ## run the fault matrix and today's long tests; ALL=1 runs the whole week's
	scripts/nightly

MATRIX = scripts/run bin/reckon matrix --retry-harness 2 $(MATRIX_FLAGS)

.PHONY: test-matrix
test-matrix: build ## run every fault on the built-in etcd (20 min)
	$(MATRIX) scripts/nightly.yaml

.PHONY: test-older
test-older: build ## run the faults on the two older versions of etcd (43 min)
	$(MATRIX) scripts/nightly-older.yaml

.PHONY: test-snapshot
test-snapshot: ## run from a 1 GB snapshot, and check for leaked data
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -v -run '^TestRunFromSnapshot$$' -timeout 30m
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -v -run '^TestPrivateData' -timeout 30m

.PHONY: test-tutorial
test-tutorial: build ## run the commands of docs/start/tutorial.md (5 min)
	scripts/ci/test-manual --with real docs/start/tutorial.md

.PHONY: test-manual-real
test-manual-real: build ## run the other pages' commands, also the real and slow ones (30 min)
	scripts/ci/test-manual --with real $(filter-out docs/start/tutorial.md,$(MANUAL))

.PHONY: test-app
test-app: ## detect three bugs planted in an application (10 min)
	$(GO) test ./cmd/reckon/e2e -count 10 -run '^TestAppPlantedBugs$$' -timeout 30m

# BUGS is a regular expression that selects the bugs.
BUGS ?= .
.PHONY: test-store-bugs
test-store-bugs: ## plant replication bugs in etcd, and expect no run to be inconclusive (45 min)
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -v -parallel 2 -run '^TestStoreBugs$$/($(BUGS))' -timeout 60m

.PHONY: test-alone
test-alone: ## measure --host-rate, plant twenty limits, and overload the CPUs and the disk (20 min, on an idle machine)
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -v -parallel 1 -timeout 90m \
		-run '^Test(HostRateLimitsTheLeader$$|Bottleneck|Alone)'

.PHONY: test-twin
test-twin: ## compare the simulator with recorded real runs of 40 lines
	$(GO) run ./scripts/studies/twin/agreement compare

.PHONY: test-fabrics
test-fabrics: build ## compare netem with the switch under the main faults, in the lab (20 min)
	scripts/ci/lab -n
	$(EXHAUSTIVE) $(GO) test ./scripts/ci/fabrics -count 1 -v -run '^TestFabricsAgree' -timeout 90m

.PHONY: test-container
test-container: ## run make test in a container without privileges
	@GO='$(GO)' scripts/ci/test-as container $(PACKAGES)

.PHONY: test-distro
test-distro: build ## run reckon as a user, as root and in Docker, on a stock Debian 13
	scripts/ci/distro/run bin/reckon

.PHONY: test-sweep
test-sweep: build ## run etcd with thirty combinations of common features (20 min)
	$(EXHAUSTIVE) $(GO) test ./scripts/ci/sweep -count 1 -v -run '^TestReal$$' -timeout 90m

.PHONY: test-healthy
test-healthy: build ## expect a healthy etcd to pass on any links; SEEDS=40 real and 2,000 new simulated runs are drawn (30 min)
	$(EXHAUSTIVE) $(GO) test ./scripts/ci/sweep -count 1 -v -run '^TestHealthy' -timeout 180m \
		-seeds $(or $(SEEDS),40) -first-seed $(SEED)

.PHONY: test-grid
test-grid: build ## expect thresholds, the gate and compare to stop simulated broken systems
	$(EXHAUSTIVE) $(GO) test ./scripts/ci/grid -count 1 -timeout 60m

.PHONY: test-numbers
test-numbers: ## recompute the numbers of 5,000 simulated command lines
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/simulate -count 1 -run '^TestNumbersOf' -timeout 60m

.PHONY: test-workers
test-workers: ## inject each disk fault into a Kibishii worker ten times (5 min)
	$(GO) test ./cmd/reckon/e2e -count 10 -run '^TestWorkerAsTarget$$' -timeout 30m

.PHONY: test-worker-drill
test-worker-drill: ## drill Kibishii's worker, and expect no warning (4 min)
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -v -run '^TestKibishiiWorkerPassesTheDrill$$' -timeout 40m

.PHONY: test-drill
test-drill: ## drill small programs with and without bugs, and run three whole drills (55 to 75 min)
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -v -run '^TestNightlyDrill' -parallel 4 -timeout 90m

.PHONY: vet-modules
vet-modules: ## vet every nested Go module, and the tools that it pins
	GO='$(GO)' scripts/ci/vet-modules

.PHONY: release-verdicts
release-verdicts: build ## compare today's verdicts with those of each release (8 min)
	GO='$(GO)' scripts/release/verdicts bin/reckon

.PHONY: upgrade-rehearsal
upgrade-rehearsal: build ## continue the gates, sites and trees of the two latest releases with today's build (20 min)
	GO='$(GO)' scripts/release/rehearsal bin/reckon
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/command -count 1 -run '^TestDamagedFiles'
	$(EXHAUSTIVE) $(GO) test ./workloads/data/config -count 1 -run '^TestEncodersAreUnchanged$$'
