### Generated files

.PHONY: schema
schema: ## regenerate docs/summary.schema.json
	$(GO) test ./scripts/ci/schema -count 1 -update

# This needs protoc, protoc-gen-go, protoc-gen-go-grpc and thrift.
.PHONY: interfaces
interfaces: ## regenerate Go from data.proto and data.thrift
	cd workloads/data/remote && protoc --go_out=datapb --go_opt=paths=source_relative --go-grpc_out=datapb --go-grpc_opt=paths=source_relative data.proto
	cd workloads/data/remote && thrift -r --gen go:skip_remote -out . data.thrift && gofmt -w datathrift
