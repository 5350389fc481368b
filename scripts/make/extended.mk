### Searches and studies

# ZOO is a regular expression that selects the bugs, by their issues.
ZOO ?= 18089|19179
.PHONY: test-zoo
test-zoo: ## find the known etcd bugs that ZOO names
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -run '^TestBlind$$/($(ZOO))' -v -timeout 40m

# KINDS is a regular expression that selects the kinds of fault.
KINDS ?= .
.PHONY: test-planted
test-planted: ## plant bugs in etcd, and search for them (30 min)
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e -count 1 -run '^TestSearchFindsPlantedBugs$$/(control|$(KINDS))' -v -timeout 170m

.PHONY: test-failover
test-failover: build ## build etcd with the experimental changes, and expect half the failover time (13 min)
	scripts/studies/build-etcd bin/etcd-fast-failover fast-failover
	scripts/studies/build-etcd bin/etcd-remedied fast-failover empty-probes
	MATRICES=kills scripts/studies/leader-crash/run runs/failover-$$(date +%s)

.PHONY: fuzz
fuzz: ## run each fuzz target for FUZZTIME
	GO='$(GO)' scripts/ci/fuzz

# This writes its table into docs/studies/evidence.md.
.PHONY: liars
liars: ## measure how often the checks catch a faulty store
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/e2e/liar -run '^TestTable$$' -parallel 8 -timeout 40m -v

.PHONY: etcd-coverage
etcd-coverage: build ## measure the statement coverage of etcd's server under examples/branch.yaml
	scripts/studies/reach/coverage bin/etcd-coverage

MUTANTS ?= 100
MUTANT_SEED ?= 1
.PHONY: etcd-mutants
etcd-mutants: build ## run MUTANTS random mutants of etcd, and count the invalid runs
	scripts/studies/reach/mutants bin/etcd-mutants $(MUTANTS) $(MUTANT_SEED)

.PHONY: guarantees
guarantees: ## run every workload under every fault (3 h)
	scripts/studies/guarantees/run

.PHONY: outages
outages: ## recompute the outages of 1,000 simulated runs
	$(EXHAUSTIVE) $(GO) test ./cmd/reckon/simulate -run '^TestOutages(OfRandomRuns|WithSelectors)' -timeout 60m

# The seeds begin with SEED. The first scenario that fails is reduced in FOUND.
SEED ?= $(shell date +%s)000000
RUNS ?= 1000000
FOUND ?= runs/found-$(SEED)
.PHONY: simulate
simulate: build ## simulate RUNS random scenarios, and shrink a failure
	bin/reckon simulate trials --seed $(SEED) --runs $(RUNS) --break --shrink $(FOUND)
