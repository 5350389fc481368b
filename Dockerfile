# The image of reckon: one static binary, the examples, and licences. See docs/start/install.md.
#
#   docker build -t reckon --build-arg VERSION=... .    compiles the binary in the image golang; results record that version
#   make image                                          takes the binary that make build has built, and needs no registry
#
# image-debug has a shell and tools beside it; the directory that it is made of is the only difference.
ARG GO_IMAGE=golang:1.27.5

FROM scratch AS frame
ARG VERSION=unreleased
ARG REVISION=unknown
LABEL org.opencontainers.image.title="reckon" \
      org.opencontainers.image.description="Measures and verifies what a replicated store does while its network and processes fail" \
      org.opencontainers.image.source="https://github.com/reckon-bench/reckon" \
      org.opencontainers.image.documentation="https://github.com/reckon-bench/reckon/blob/main/docs/start/install.md" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
ENV PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin HOME=/tmp
# Results go to runs/ in the working directory: mount a directory of yours at /runs.
WORKDIR /tmp
WORKDIR /
ENTRYPOINT ["/bin/reckon"]

# make image ends here, and says what to copy. Engines without BuildKit build this stage in any case: what they copy then is
# in every clone, and goes nowhere.
FROM frame AS ready
ARG ROOT=examples
COPY ${ROOT}/ /

FROM ${GO_IMAGE} AS compile
ARG VERSION=unreleased
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X github.com/reckon-bench/reckon/results.Release=${VERSION}" -o /built/bin/reckon ./cmd/reckon \
    && tar -c --exclude=examples/raftkv/raftkv examples | tar -x --no-same-owner -C /built \
    && cp LICENSE /built/ && bash scripts/release/notices >/built/NOTICES

# make docker ends here. It keeps Go, which builds other versions of etcd.
FROM compile AS shell
COPY --from=compile /built/examples /examples
ENV PATH=/built/bin:${PATH}
WORKDIR /
CMD ["bash"]

FROM frame
COPY --from=compile /built/ /
