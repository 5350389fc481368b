# Searches, and tests that need hours or a special machine. They are not part of make nightly.
name: extended

on:
  schedule:
    - cron: "17 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency: # one at a time, and the one that runs is not cut short
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  records: # tests that need no cluster
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Count the outages of a thousand simulated runs again
        run: make outages
      - name: Fuzz every decoder
        run: make fuzz

  simulator: # new seeds, so many each night; what fails is kept as a scenario for reckon/sim/testdata
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Simulate new seeds
        run: make simulate RUNS=100000 FOUND=runs/found
      - name: Keep what failed
        if: ${{ !cancelled() && hashFiles('runs/found/scenario.yaml') != '' }}
        uses: actions/upload-artifact@v7
        with:
          name: found
          path: runs/found
          retention-days: 90

  zoo: # known bugs of etcd: each is found where it is, and nowhere else
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: make build
      - name: Provoke every bug, as root
        run: sudo env "PATH=$PATH" "HOME=$HOME" bin/reckon zoo all --tries 40 --result-location runs/zoo

  planted: # the search for unknown bugs finds planted ones
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Search for each, as root
        run: sudo env "PATH=$PATH" "HOME=$HOME" CI=true make test-planted

  failover: # the experimental changes still fit etcd's source, and still help
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Kill the leader with and without the change, as root
        run: sudo env "PATH=$PATH" "HOME=$HOME" CI=true make test-failover

  slow: # no test passes by the machine's speed
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Run the tests on one core beside a busy process, as root
        run: sudo env "PATH=$PATH" "HOME=$HOME" CI=true make test-slow

  manifests: # what deploy/ has, in Kubernetes' own API server
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Create everything in an API server
        run: make test-apiserver
      - name: Build the image from the source alone
        run: sudo env "PATH=$PATH" "HOME=$HOME" .ci/run test-docker-build

  vulnerabilities: # daily, because a new advisory should not fail an unrelated pull request
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Look for known vulnerabilities in the code that reckon calls
        run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
