# make         shows the targets
# make run     does the main job
# make test    passes the tests

GO      ?= go
RELEASE := $(shell git describe --tags --always --dirty 2>/dev/null || echo unreleased)
LDFLAGS := -s -w -X github.com/reckon-bench/reckon/results/provenance.Release=$(RELEASE)
WORDS   ?= etcd simple uniform,kibishii leader
FLAGS   ?= --number-clients 2 --duration 30s

# All targets compile alike, so that each finds what the others compiled. The binary is static.
export CGO_ENABLED := 0
export GOFLAGS := -trimpath $(filter-out -trimpath,$(GOFLAGS))

.DEFAULT_GOAL := help

.PHONY: help
help: ## show the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' Makefile

.PHONY: build
build: ## build bin/reckon, one static binary
	$(GO) build -ldflags '$(LDFLAGS)' -o bin/reckon ./cmd/reckon

.PHONY: compile
compile: ## compile everything, tests too, once for all targets that follow
	$(GO) list -test -export ./... >/dev/null

.PHONY: docker-build
docker-build: ## build bin/reckon in a container that has Go, where this machine has none
	$(DOCKER) run --rm -u "$$(stat -c %u:%g .)" -e HOME=/tmp -v "$$PWD":/src -w /src golang:1.26.8 make build bin/NOTICES

.PHONY: run
run: build ## do the main job: WORDS and FLAGS change what (needs root, sudo or user namespaces)
	scripts/run bin/reckon $(WORDS) $(FLAGS)

.PHONY: test
test: ## run the tests that a change must pass, with each mechanism once on a real cluster
	@GO='$(GO)' scripts/ci/test -short ./...

# The packages whose tests look at -short.
LONG = git grep -lF 'testing.Short()' -- '*_test.go' | xargs dirname | sort -u

.PHONY: test-real test-faults
test-real: ## run what make test leaves out too: every fault on a real cluster, and every way in which a run can end
	@GO='$(GO)' scripts/ci/test $$($(LONG) | sed 's,^,./,')

test-faults: test-real

.PHONY: test-slow
test-slow: ## run the tests on one core, beside a busy process there: none may pass by the machine's speed
	GO='$(GO)' scripts/ci/test-slow

ZOO ?= 18089 19179
.PHONY: test-zoo
test-zoo: ## find known bugs of etcd in servers whose versions are hidden; ZOO names the bugs (a minute each, and more to build them)
	RECKON_ZOO="$(ZOO)" $(GO) test ./cmd/reckon -run '^TestBlind$$' -v -timeout 40m

KINDS ?= .
.PHONY: test-planted
test-planted: ## plant a bug for each kind of fault in etcd, and want the search to find it; KINDS is a pattern of them (half an hour)
	RECKON_PLANTED="$(KINDS)" $(GO) test ./cmd/reckon -count 1 -run '^TestSearchFindsPlantedBugs$$' -v -timeout 170m

.PHONY: test-snapshot
test-snapshot: ## replace a member of a cluster that starts from a snapshot of 1 GB, and search the result for its secret
	RECKON_SNAPSHOT_MB=1000 $(GO) test ./cmd/reckon -count 1 -v -run '^TestRunFromSnapshot$$' -timeout 30m

.PHONY: test-tutorial
test-tutorial: build ## run the commands of docs/tutorial.md (about five minutes)
	scripts/ci/test-tutorial

.PHONY: test-app
test-app: ## run an application with each of three planted bugs, and without them, ten times (10 minutes)
	$(GO) test ./cmd/reckon -count 10 -run '^TestAppPlantedBugs$$' -timeout 30m

.PHONY: release-verdicts
release-verdicts: build ## record runs with each release, and expect the same verdicts from today's build (each release is built once)
	GO='$(GO)' scripts/release/verdicts bin/reckon

.PHONY: nightly
nightly: test-snapshot test-tutorial test-app release-verdicts ## run what runs every night: every fault, older etcds, planted damage (some 50 minutes)
	scripts/nightly

LIES ?= -all
.PHONY: lies
lies: ## plant every lie in recorded runs, and want each found (make test-real draws one of each kind); LIES=-update writes the tables and the totals of docs/evidence.md
	$(GO) test ./results/judge -run '^TestLies$$' $(LIES) -timeout 30m

.PHONY: surface
surface: ## want all commands, flags, words, files and Go packages of the last release to be there still; UPDATE=-update records today's, for a release
	$(GO) test ./cmd/reckon -count 1 -v -run '^TestSurface' $(UPDATE)

.PHONY: schema
schema: ## write docs/summary.schema.json again from the Go types and their comments
	$(GO) test ./scripts/ci/schema -count 1 -update

.PHONY: reference
reference: ## write the tables of docs/flags.md and docs/measures.md again from the code
	$(GO) test ./cmd/reckon -count 1 -run '^TestReference$$' -update

.PHONY: fuzz
fuzz: ## fuzz every decoder for FUZZTIME (5m) each, some hours in all
	GO='$(GO)' scripts/ci/fuzz

.PHONY: liars
liars: ## measure how often the checks catch a store that lies, and write the table into docs/evidence.md (some minutes)
	$(GO) test ./reckon/liar -run '^TestTable$$' -parallel 8 -timeout 40m -v -args -table

.PHONY: guarantees
guarantees: ## run every workload under every fault: none may be called invalid (three hours; scripts/studies/guarantees/run does it in pieces)
	scripts/studies/guarantees/run

.PHONY: judges
judges: ## ask porcupine and the validators of etcd's robustness tests about the same histories as reckon's checks
	cd scripts/ci/judges && $(GO) test -count 1 -v .

.PHONY: outages
outages: ## count the outages of 1000 runs with random faults and all workloads again, by a second program (some minutes)
	RECKON_OUTAGE_RUNS=1000 $(GO) test ./reckon/sim/simulate -run '^TestOutagesOfRandomRuns$$' -timeout 60m

SEED ?= $(shell date +%s)000000
RUNS ?= 1000000
FOUND ?= runs/found-$(SEED)
.PHONY: simulate
simulate: build ## simulate etcd in scenarios drawn from new seeds (SEED on), until interrupted or RUNS are done; the first that fails stops it, and is reduced in FOUND
	bin/reckon simulate trials --seed $(SEED) --runs $(RUNS) --break --shrink $(FOUND)

# Only packages that start goroutines can have races of their own. The command's scripts and the lying proxy keep time, which the
# race detector spoils, and stats and compare simulate for long.
.PHONY: race
race: export CGO_ENABLED := 1
race: ## run the tests under the race detector (needs a C compiler)
	@GO='$(GO)' scripts/ci/test -short -race $$(git grep -lE '\bgo (func|[a-z][A-Za-z.]*\()|\.Go\(|\.Parallel\(\)|synctest' -- '*.go' ':!examples' ':!scripts' ':!deploy' | \
		xargs dirname | sort -u | grep -vE '^(cmd/reckon|reckon/stats|reckon/liar|results/compare|results/compare/drawing)$$|testdata|^\.$$' | sed 's,^,./,')

.PHONY: lint
lint: ## gofmt, go vet and staticcheck; long files are listed
	@out=$$(gofmt -l $$(git ls-files '*.go')); [ -z "$$out" ] || { echo "not formatted: $$out" >&2; exit 1; }
	scripts/ci/sizes
	$(GO) vet ./...
	$(GO) tool staticcheck ./...

.PHONY: bench
bench: ## run the benchmarks of the speed and size that reckon promises
	$(GO) test -run '^$$' -bench . -benchmem -timeout 60m ./...

.PHONY: bench-links
bench-links: ## measure the links beside a plain bridge, and print what was reached beside the targets
	$(GO) test -run '^$$' -bench '^BenchmarkLinks$$' -benchtime 1x -timeout 15m ./reckon/link/userspace

bin/benchmark: scripts/ci/peers/go.mod
	cd scripts/ci/peers && $(GO) build -o $(CURDIR)/bin/benchmark go.etcd.io/etcd/v3/tools/benchmark

.PHONY: bench-overhead
bench-overhead: build bin/benchmark ## measure what reckon costs beside plain loopback and etcd's benchmark, and write the table into cmd/reckon/overhead/README.md (15 minutes)
	$(GO) test -run '^$$' -bench '^BenchmarkOverhead$$' -benchtime 1x -timeout 30m ./cmd/reckon/overhead -doc=$(CURDIR)/cmd/reckon/overhead/README.md

.PHONY: bench-scale
bench-scale: build ## measure what growing runs and long records cost, and write the tables into cmd/reckon/overhead/README.md (10 minutes)
	$(GO) test -run '^$$' -bench '^Benchmark(Scale|Records)$$' -benchtime 1x -timeout 30m ./cmd/reckon/overhead -repeats=1 -links=userspace -doc=$(CURDIR)/cmd/reckon/overhead/README.md

.PHONY: bench-shards
bench-shards: build ## measure what a cell of a matrix takes beside its load, and the speed-up in shards, and write both into cmd/reckon/overhead/README.md (3 minutes)
	$(GO) test -run '^$$' -bench '^BenchmarkShards$$' -benchtime 1x -timeout 15m ./cmd/reckon/overhead -doc=$(CURDIR)/cmd/reckon/overhead/README.md

.PHONY: bench-disks
bench-disks: ## measure what the kinds of disk that members can have cost one etcd with 64 clients (a minute)
	$(GO) test -run '^$$' -bench '^BenchmarkDisks$$' -benchtime 1x -timeout 15m ./cmd/reckon/overhead

.PHONY: bench-kibishii
bench-kibishii: ## measure generating and verifying files beside dd and SHA-1, and print what was reached beside the targets
	$(GO) test -run '^$$' -bench '^BenchmarkKibishii$$' -benchtime 1x -timeout 15m ./workloads/internal/kibishii
	$(GO) test -run '^$$' -bench '^Benchmark(Fleet|Thousand)$$' -benchtime 1x -timeout 15m ./workloads/internal/kibishii/fleet

.PHONY: bench-data
bench-data: ## measure generating, writing and verifying data beside bare calls, cp and fio, and write what was reached into docs/data.md
	$(GO) test -run '^$$' -bench '^Benchmark(Aims|Tools)$$' -benchtime 1x -timeout 15m ./workloads/data/disk -document='$(CURDIR)/docs/data.md'

.PHONY: interfaces
interfaces: ## generate the Go of data.proto and data.thrift anew (needs protoc, protoc-gen-go, protoc-gen-go-grpc and thrift)
	cd workloads/internal/data/remote && protoc --go_out=datapb --go_opt=paths=source_relative --go-grpc_out=datapb --go-grpc_opt=paths=source_relative data.proto
	cd workloads/internal/data/remote && thrift -r --gen go:skip_remote -out . data.thrift && gofmt -w datathrift

.PHONY: test-arm64
test-arm64: ## want the same bytes of generated data on arm64 (needs qemu-aarch64, Debian's qemu-user)
	GOARCH=arm64 $(GO) test -exec qemu-aarch64 -run 'Golden|Known' ./workloads/data/draw ./workloads/data/stream ./workloads/data/tree

.PHONY: test-lab
test-lab: build ## run one plan twice in the lab with one seed, and want the same bytes (a few minutes)
	RECKON_LAB_TESTS='$(CURDIR)/bin/reckon' $(GO) test -count 1 -timeout 40m -v ./reckon/vm ./cmd/reckon/lab

.PHONY: test-netem
test-netem: build ## run the kernel fabric's tests, and real clusters on it, in a virtual machine that has netem
	scripts/ci/lab -t 1800 test ./reckon/link/netem
	scripts/ci/lab -t 1800 reckon etcd wan uniform leader --links netem --duration 10s
	scripts/ci/lab -t 1800 reckon etcd simple uniform isolate --cut link-down --links netem --duration 9s

IMAGE ?= reckon
DOCKER ?= docker
BUILD_IMAGE = $(DOCKER) build -q --target ready --build-arg VERSION=$(RELEASE) --build-arg REVISION=$(shell git rev-parse HEAD 2>/dev/null || echo unknown) --label org.opencontainers.image.created=$(shell date -u +%Y-%m-%dT%H:%M:%SZ)

# Where there is no Go, a bin/reckon that is there will do.
BINARY = $(if $(shell command -v $(GO)),build,bin/reckon)
bin/reckon:
	@echo "there is neither Go here nor bin/reckon: make docker-build builds that in a container" >&2; exit 1

bin/NOTICES: go.mod scripts/release/notices
	mkdir -p bin && GO='$(GO)' scripts/release/notices >$@.part && mv $@.part $@

.PHONY: image
image: $(BINARY) bin/NOTICES ## build the container image: the binary and examples (needs a Docker engine, no registry)
	rm -rf bin/image && mkdir -p bin/image/bin && cp bin/reckon bin/image/bin/ && cp LICENSE bin/NOTICES bin/image/ && tar -c --exclude=examples/raftkv/raftkv examples | tar -x --no-same-owner -C bin/image
	$(BUILD_IMAGE) --build-arg ROOT=bin/image -t $(IMAGE) .

.PHONY: image-debug
image-debug: $(BINARY) bin/NOTICES ## build the image with a shell, ping, etcdctl and tcpdump beside it (needs those of this machine, a Debian)
	scripts/release/image-root bin/image-debug
	$(BUILD_IMAGE) --build-arg ROOT=bin/image-debug -t $(IMAGE)-debug .

.PHONY: image-kibishii
image-kibishii: $(BINARY) bin/NOTICES ## build the image of deploy/kibishii: workers, their etcd, and the scripts that command them
	scripts/release/image-root bin/image-kibishii kibishii
	$(BUILD_IMAGE) --build-arg ROOT=bin/image-kibishii -t $(IMAGE)-kibishii .

.PHONY: test-kibishii
test-kibishii: image-kibishii ## run workers by Compose: generate, back up, destroy, restore, verify; and find a damaged byte
	KIBISHII_IMAGE=$(IMAGE)-kibishii DOCKER=$(DOCKER) scripts/ci/test-kibishii

.PHONY: test-slurm
test-slurm: build ## have a real Slurm run a matrix in shards, of which one is lost and run again
	scripts/ci/test-slurm

.PHONY: test-manifests
test-manifests: ## hold the manifests of deploy/ to Kubernetes' own types, lint the workflows of GitHub Actions, and run the steps of action.yml
	cd deploy/test && $(GO) test -count 1 -skip '^TestServerTakesThem$$' .

.PHONY: test-apiserver
test-apiserver: build ## create what deploy/ has in a real Kubernetes API server, which is compiled first, once (some ten minutes)
	cd deploy/test && $(GO) vet . && $(GO) test -count 1 -timeout 40m -v -run '^TestServerTakesThem$$' .

.PHONY: test-kubernetes
test-kubernetes: build ## run a Kubernetes control plane while its etcd fails, and find an event that it hides (Kubernetes is compiled first: some ten minutes, once)
	scripts/ci/test-kubernetes $(KUBERNETES)

.PHONY: test-docker-build
test-docker-build: build bin/NOTICES ## build the image from the source alone, as docker build does in a fresh clone
	DOCKER=$(DOCKER) scripts/ci/test-docker-build

.PHONY: test-examples
test-examples: build ## test and build a store that reckon does not know, and run it as a YAML file describes it
	cd examples/raftkv && $(GO) vet -mod=mod ./... && $(GO) test -mod=mod ./... && $(GO) build -mod=mod -o raftkv .
	bin/reckon program check examples/program/raftkv.yaml
	scripts/run bin/reckon program simple uniform leader --program examples/program/raftkv.yaml --duration 12s --rate 50 --link-latency 1ms

.PHONY: test-stores
test-stores: build ## run ZooKeeper, NATS, Redis and PostgreSQL under faults, and Redis from a Debian 13 and an image (needs what .ci/run installs)
	cd examples/stores && $(GO) vet ./... && $(GO) test ./...
	scripts/ci/test-stores

.PHONY: test-image
test-image: image image-debug ## run the images: privileged, reduced, stopped, at a prompt, by Compose
	IMAGE=$(IMAGE) DOCKER=$(DOCKER) scripts/ci/test-image

PORTABLE = ./reckon ./reckon/history ./reckon/seed ./reckon/flags ./reckon/stats ./reckon/link ./reckon/check ./reckon/plan ./reckon/preview ./reckon/expect ./reckon/internal/clusterstate ./reckon/internal/nemesis ./reckon/internal/load
PORTABLE += $(filter-out %/simulate %/atlas,$(shell $(GO) list ./reckon/sim/...)) # its commands also start real clusters
PORTABLE += $(addprefix ./workloads/data/,draw stream tree trace damage expect) $(addprefix ./workloads/internal/data/,codec config serve remote)
.PHONY: cross
cross: ## build for amd64 and arm64, and the pure packages for macOS and Windows
	for os in darwin windows; do GOOS=$$os GOARCH=arm64 $(GO) build $(PORTABLE) || exit 1; done
	for arch in amd64 arm64; do GOARCH=$$arch $(GO) build -ldflags '$(LDFLAGS)' -o bin/reckon-$$arch ./cmd/reckon; done

PREFIX ?= /usr/local
.PHONY: install
install: build bin/NOTICES ## install reckon with its manual pages, completions, documentation and examples below PREFIX (/usr/local)
	scripts/install bin/reckon $(DESTDIR)$(PREFIX)

.PHONY: release
release: bin/NOTICES ## make dist/: archives and Debian packages for amd64 and arm64, with checksums and lists of their parts
	GO='$(GO)' RELEASE='$(RELEASE)' LDFLAGS='$(LDFLAGS)' scripts/release/build

.PHONY: test-packages
test-packages: release ## install the Debian package in a new root, and do the main job there as an ordinary user; run arm64's under QEMU
	scripts/ci/test-packages

.PHONY: clean
clean: ## remove what was built; runs are kept
	rm -rf bin dist
