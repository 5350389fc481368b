### Nightly and long tests

ZOO ?= 18089 19179
.PHONY: test-zoo
test-zoo: ## find the known etcd bugs that ZOO names
	RECKON_ZOO="$(ZOO)" $(GO) test ./internal/e2e -run '^TestBlind$$' -v -timeout 40m

# KINDS is a regular expression that selects the kinds of fault.
KINDS ?= .
.PHONY: test-planted
test-planted: ## plant bugs in etcd, and search for them (30 min)
	RECKON_PLANTED="$(KINDS)" $(GO) test ./internal/e2e -count 1 -run '^TestSearchFindsPlantedBugs$$' -v -timeout 170m

.PHONY: test-snapshot
test-snapshot: ## run from a 1 GB snapshot, and check for leaked data
	RECKON_SNAPSHOT_MB=1000 $(GO) test ./internal/e2e -count 1 -v -run '^TestRunFromSnapshot$$' -timeout 30m
	RECKON_ALL_ENDINGS=1 $(GO) test ./internal/e2e -count 1 -v -run '^TestPrivateData' -timeout 30m

.PHONY: test-tutorial
test-tutorial: build ## run the commands of docs/tutorial.md (5 min)
	scripts/ci/test-tutorial

.PHONY: test-app
test-app: ## detect three bugs planted in an application (10 min)
	$(GO) test ./internal/e2e -count 10 -run '^TestAppPlantedBugs$$' -timeout 30m

.PHONY: test-host-rate
test-host-rate: ## measure --host-rate with three, five and nine nodes
	$(GO) test ./internal/e2e -count 1 -v -parallel 1 -run '^TestHostRateLimitsTheLeader$$' -large-clusters

.PHONY: test-sweep
test-sweep: build ## run etcd with thirty combinations of common features (20 min)
	$(GO) test ./scripts/ci/sweep -count 1 -v -run '^TestReal$$' -timeout 90m -reckon "$(CURDIR)/bin/reckon"

.PHONY: test-workers
test-workers: ## inject each disk fault into a Kibishii worker ten times (5 min)
	$(GO) test ./internal/e2e -count 10 -run '^TestWorkerAsTarget$$' -timeout 30m

.PHONY: test-drill
test-drill: ## drill small programs with and without bugs, and run three whole drills (55 min)
	$(GO) test ./internal/e2e -count 1 -v -run '^TestNightlyDrill' -parallel 4 -timeout 90m -drills

.PHONY: release-verdicts
release-verdicts: build ## compare today's verdicts with those of each release
	GO='$(GO)' scripts/release/verdicts bin/reckon

.PHONY: test-matrix
test-matrix: ## run every fault on three versions of etcd
	scripts/nightly

# Each target needs the machine to itself, and a failed one must not cancel the others.
LONG_TESTS = test-host-rate test-drill test-tutorial test-snapshot test-app test-workers test-sweep release-verdicts
.PHONY: nightly
nightly: ## run the nightly matrix and the long tests
	$(MAKE) -k -j1 $(LONG_TESTS) test-matrix

.PHONY: fuzz
fuzz: ## run each fuzz target for FUZZTIME
	GO='$(GO)' scripts/ci/fuzz

# This writes its table into docs/evidence.md.
.PHONY: liars
liars: ## measure how often the checks catch a faulty store
	$(GO) test ./reckon/liar -run '^TestTable$$' -parallel 8 -timeout 40m -v -args -table

.PHONY: guarantees
guarantees: ## run every workload under every fault (3 h)
	scripts/studies/guarantees/run

.PHONY: outages
outages: ## recompute the outages of 1,000 simulated runs
	RECKON_OUTAGE_RUNS=1000 $(GO) test ./reckon/sim/simulate -run '^TestOutagesOfRandomRuns$$' -timeout 60m

# The seeds begin with SEED. The first scenario that fails is reduced in FOUND.
SEED ?= $(shell date +%s)000000
RUNS ?= 1000000
FOUND ?= runs/found-$(SEED)
.PHONY: simulate
simulate: build ## simulate RUNS random scenarios, and shrink a failure
	bin/reckon simulate trials --seed $(SEED) --runs $(RUNS) --break --shrink $(FOUND)
