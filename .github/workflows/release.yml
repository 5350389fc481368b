name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch: # a dry run: everything is built and checked, and nothing is published

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write # the release and its files
      packages: write # the images
      id-token: write # the attestations say who built them, and from what
      attestations: write
    steps:
      - name: Name the images # in lower case, which a repository's name need not be
        run: echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: Build archives, packages, lists of parts and checksums
        run: make release
      - name: Run what will be released
        run: |
          tar -xzf dist/reckon-*-linux-amd64.tar.gz -C "$RUNNER_TEMP"
          sudo "$RUNNER_TEMP"/reckon-*-linux-amd64/reckon memory simple uniform none --duration 5s
      - name: Build the images
        run: |
          sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends jq tcpdump
          make image image-kibishii
      - name: Publish the images
        id: images
        if: github.event_name == 'push'
        env:
          TOKEN: ${{ secrets.GITHUB_TOKEN }}
        run: |
          echo "$TOKEN" | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          latest=latest
          [[ $GITHUB_REF_NAME != *-* ]] || latest= # a candidate
          for suffix in "" -kibishii; do
            for tag in "$GITHUB_REF_NAME" $latest; do
              docker tag "reckon$suffix" "$IMAGE$suffix:$tag"
              docker push "$IMAGE$suffix:$tag"
            done
            digest=$(docker inspect --format '{{index .RepoDigests 0}}' "$IMAGE$suffix:$GITHUB_REF_NAME")
            echo "digest$suffix=${digest#*@}" >>"$GITHUB_OUTPUT"
          done
      - name: Attest who built the archives, and from what
        if: github.event_name == 'push'
        uses: actions/attest-build-provenance@v4
        with:
          subject-path: |
            dist/*.tar.gz
            dist/*.deb
      - name: Attest the same of the image
        if: github.event_name == 'push'
        uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.images.outputs.digest }}
          push-to-registry: true
          create-storage-record: false # it would need one more permission
      - name: Attest the same of Kibishii's image
        if: github.event_name == 'push'
        uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ env.IMAGE }}-kibishii
          subject-digest: ${{ steps.images.outputs.digest-kibishii }}
          push-to-registry: true
          create-storage-record: false # it would need one more permission
      - name: Publish the release
        if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          candidate=
          [[ $GITHUB_REF_NAME != *-* ]] || candidate=--prerelease
          gh release create "$GITHUB_REF_NAME" --generate-notes --verify-tag $candidate dist/*
