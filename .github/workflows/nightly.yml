# The targets of make nightly, each on its own machine.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      all:
        type: boolean
        description: Run the tests of the whole week
      accept:
        type: boolean
        description: Make the matrix's results the new normal; a night without a history needs this

permissions:
  contents: read

concurrency: # one at a time, and the one that runs is not cut short
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  shard: # a part of make test-matrix, through the action
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the version that is built in counts from the last tag
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Run the cells
        uses: ./
        with:
          matrix: scripts/nightly.yaml
          shard: ${{ matrix.shard }}/${{ strategy.job-total }}
          flags: --within 45m # below the job's limit, after which nothing would be kept
          name: shard-${{ matrix.shard }}
          retention-days: 2

  merge: # the whole: its verdict, its page, its summary
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Join the shards; the worst cell fails the job, and so does one that no shard ran
        uses: ./
        with:
          merge: shard-*
          name: nightly
          accept: ${{ inputs.accept }}

  today:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      guests: ${{ steps.list.outputs.guests }}
      targets: ${{ steps.list.outputs.targets }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: List today's targets that need Debian, and the others
        id: list
        env:
          ALL: ${{ inputs.all && '1' || '0' }}
        run: |
          all=$(scripts/nightly --dry-run | jq -Rnc '[inputs]')
          guests='["test-fabrics", "test-distro"]'
          echo "guests=$(jq -c ". - (. - $guests)" <<<"$all")" >>"$GITHUB_OUTPUT"
          echo "targets=$(jq -c ". - [\"test-matrix\"] - $guests" <<<"$all")" >>"$GITHUB_OUTPUT"

  long:
    needs: today
    if: ${{ needs.today.outputs.targets != '[]' }}
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(needs.today.outputs.targets) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # release-verdicts builds the earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Run the test, as root
        env:
          TARGET: ${{ matrix.target }}
        run: sudo env "PATH=$PATH" "HOME=$HOME" .ci/run "$TARGET"
      - name: Keep the runs of a failed test
        if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          path: |
            runs
            !runs/**/scratch/**
          if-no-files-found: ignore
          retention-days: 30

  guests:
    needs: today
    if: ${{ needs.today.outputs.guests != '[]' }}
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(needs.today.outputs.guests) }}
    runs-on: ubuntu-24.04
    container: # they boot Debian, and Debian's apt knows where to get it
      image: debian:trixie
      options: --privileged
    timeout-minutes: 100
    steps:
      - name: Install what the steps below need, and let git work in a checkout that is not root's
        run: |
          apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Run the test in a virtual machine
        env:
          TARGET: ${{ matrix.target }}
        run: .ci/run "$TARGET"
