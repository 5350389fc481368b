### More tests

.PHONY: compile
compile: ## compile all packages and their tests
	$(GO) list -test -export ./... >/dev/null

PACKAGES ?= ./...
.PHONY: cover
cover: ## write the quick tests' coverage of PACKAGES to bin/cover.html
	mkdir -p bin
	$(GO) test -short -vet off -p 1 -timeout 40m -coverprofile bin/cover.out $(PACKAGES)
	$(GO) tool cover -html bin/cover.out -o bin/cover.html
	@$(GO) tool cover -func bin/cover.out | tail -n 1 | tr -s '\t'

.PHONY: test-user
test-user: ## run make test as an ordinary user on tmpfs, and as root what that skips
	@GO='$(GO)' scripts/ci/test-as user $(PACKAGES)

FAULTS = ^Test(Faults|FaultsOnWorkers|Tampering|KillLeavesNothing)$$
.PHONY: test-faults
test-faults: ## inject every fault into a real cluster
	@GO='$(GO)' scripts/ci/test '-run=$(FAULTS)' ./cmd/reckon/e2e

INTEGRATIONS = ^Test(Observe.*|Compose.*|AppInImage|KibishiiSnapshots|RunFromSnapshot|SnapshotData.*|PrivateData.*)$$
.PHONY: test-integrations
test-integrations: ## test observe, Compose and snapshots on real clusters
	@GO='$(GO)' scripts/ci/test '-run=$(INTEGRATIONS)' ./cmd/reckon/e2e

MANUAL = README.md $(wildcard docs/*/*.md)
.PHONY: test-manual
test-manual: build ## run the manual's commands that need no real cluster, and check their outputs
	scripts/ci/test-manual $(MANUAL)

.PHONY: test-slow
test-slow: ## run the tests on one core beside a busy process
	GO='$(GO)' scripts/ci/test-slow

# LIES=-update writes the tables and the totals of docs/studies/evidence.md.
.PHONY: lies
lies: ## falsify recorded runs, and expect each to be detected
	$(EXHAUSTIVE) $(GO) test ./results/judge -run '^TestLies$$' $(LIES) -timeout 30m

.PHONY: judges
judges: ## compare the checks with porcupine and etcd's validators
	cd scripts/ci/judges && $(GO) test -count 1 -v .

# These packages or their tests start goroutines, or FUSE does so for them. The command's scripts and the lying proxy keep time,
# which the race detector spoils, and stats and compare simulate for long.
CONCURRENT = git grep -lE '\bgo (func|[a-z][A-Za-z.]*\()|\.Go\(|synctest|go-fuse/' -- '*.go' ':!examples' ':!scripts' ':!deploy' | \
	xargs dirname | sort -u | grep -vE '^(cmd/reckon/(command|e2e|e2e/liar)|reckon/lib/stats|results/study/compare)$$|testdata|^\.$$' | sed 's,^,./,'

# These check generated cases, which takes minutes under the race detector.
GENERATED = ^TestNumbersOf(RepeatedFaults|Followers.*|Rejoined.*|AMinority.*|Downtime.*)$$
# These judge many more records, through the same goroutines as TestStreamed and TestLies.
MORE_RECORDS = ^Test(PlantedDefects|PlantedInLongRecord|EveryWayGivesTheSameResult)$$

.PHONY: race compile-race
race compile-race: export CGO_ENABLED := 1
race: ## run the tests under the race detector
	@GO='$(GO)' scripts/ci/test -short -race '-skip=$(GENERATED)|$(MORE_RECORDS)' $$($(CONCURRENT))

compile-race: ## compile the tests of make race
	@$(GO) list -race -test -export $$($(CONCURRENT)) >/dev/null

.PHONY: test-arm64
test-arm64: ## check that arm64 generates the same data (needs QEMU)
	GOARCH=arm64 $(GO) test -exec qemu-aarch64 -run 'Golden|Known' ./workloads/data/stream ./workloads/data/tree

.PHONY: test-lab
test-lab: build ## check that the lab repeats a run byte for byte
	$(EXHAUSTIVE) $(GO) test -count 1 -timeout 40m -v ./reckon/lab ./cmd/reckon/lab

.PHONY: test-netem
test-netem: build ## test the netem links in a virtual machine
	scripts/ci/lab -t 1800 test ./reckon/link/netem
	$(EXHAUSTIVE) $(GO) test ./scripts/ci/fabrics -count 1 -v -run '^TestNetem' -timeout 30m

.PHONY: test-kubernetes
test-kubernetes: build ## run a Kubernetes control plane while its etcd fails
	scripts/ci/test-kubernetes $(KUBERNETES)

.PHONY: test-examples
test-examples: build ## build and run the example store, and a reckon with the example fault and workload
	scripts/ci/test-extension
	cd examples/extension && $(GO) vet .
	cd examples/raftkv && $(GO) vet ./... && $(GO) test ./... && $(GO) build -o raftkv .
	bin/reckon program check examples/program/raftkv.yaml
	scripts/run bin/reckon program simple uniform leader --program examples/program/raftkv.yaml --duration 12s --rate 50 --link-latency 1ms

.PHONY: test-paper
test-paper: build ## compile an example's figures and table with pdflatex
	scripts/ci/test-paper

.PHONY: test-stores
test-stores: build ## run ZooKeeper, NATS, Redis and PostgreSQL under faults
	cd examples/stores && $(GO) vet ./... && $(GO) test ./...
	scripts/ci/test-stores
