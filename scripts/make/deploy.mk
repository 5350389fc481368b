### Containers and deployments

.PHONY: docker-build
docker-build: ## build bin/reckon in a container, without a local Go
	$(DOCKER) run --rm -u "$$(stat -c %u:%g .)" -e HOME=/tmp -v "$$PWD":/src -w /src golang:1.27.5 make build

IMAGE ?= reckon
DOCKER ?= docker
BUILD_IMAGE = $(DOCKER) build -q --target ready --build-arg VERSION=$(RELEASE) --build-arg REVISION=$(shell git rev-parse HEAD 2>/dev/null || echo unknown) --label org.opencontainers.image.created=$(shell date -u +%Y-%m-%dT%H:%M:%SZ)

.PHONY: docker
docker: ## open a shell in a container that has reckon; results go to runs/
	$(DOCKER) build --target shell --build-arg VERSION=$(RELEASE) $(GO_IMAGE:%=--build-arg GO_IMAGE=%) -t $(IMAGE)-shell .
	mkdir -p runs
	$(DOCKER) run --rm -i $$([ ! -t 0 ] || echo -t) --privileged --cgroupns host -v "$(CURDIR)/runs:/runs" $(IMAGE)-shell

# Where there is no Go, a bin/reckon that is there will do.
BINARY = $(if $(shell command -v $(GO)),build,bin/reckon)
bin/reckon:
	@echo "there is neither Go here nor bin/reckon: make docker-build builds that in a container" >&2; exit 1

.PHONY: image
image: $(BINARY) bin/NOTICES ## build the container image
	rm -rf bin/image && mkdir -p bin/image/bin && cp bin/reckon bin/image/bin/ && cp LICENSE bin/NOTICES bin/image/ && tar -c --exclude=examples/raftkv/raftkv examples | tar -x --no-same-owner -C bin/image
	$(BUILD_IMAGE) --build-arg ROOT=bin/image -t $(IMAGE) .

# The tools are copied from this machine, which must run Debian.
.PHONY: image-debug
image-debug: $(BINARY) bin/NOTICES ## build the image with a shell, etcdctl and tcpdump
	scripts/release/image-root bin/image-debug
	$(BUILD_IMAGE) --build-arg ROOT=bin/image-debug -t $(IMAGE)-debug .

.PHONY: image-kibishii
image-kibishii: $(BINARY) bin/NOTICES ## build the image of deploy/kibishii
	scripts/release/image-root bin/image-kibishii kibishii
	$(BUILD_IMAGE) --build-arg ROOT=bin/image-kibishii -t $(IMAGE)-kibishii .

.PHONY: test-kibishii
test-kibishii: image-kibishii ## back up, restore and verify workers under Compose
	KIBISHII_IMAGE=$(IMAGE)-kibishii DOCKER=$(DOCKER) scripts/ci/test-kibishii

.PHONY: test-slurm
test-slurm: build ## run a sharded matrix on a real Slurm
	scripts/ci/test-slurm

.PHONY: test-manifests
test-manifests: build ## check deploy/, the workflows, action.yml and the CI recipes
	cd deploy/test && $(GO) test -count 1 -skip '^TestServerTakesThem$$' .

.PHONY: test-apiserver
test-apiserver: build ## apply deploy/ to a real Kubernetes API server
	cd deploy/test && $(GO) vet . && $(GO) test -count 1 -timeout 40m -v -run '^TestServerTakesThem$$' .

.PHONY: test-docker-build
test-docker-build: build bin/NOTICES ## build the image from the source alone
	DOCKER=$(DOCKER) scripts/ci/test-docker-build

.PHONY: test-image
test-image: image image-debug ## run the container images
	IMAGE=$(IMAGE) DOCKER=$(DOCKER) scripts/ci/test-image
