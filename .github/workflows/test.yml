# Runs the same tiers as .ci/run, all at the same time, and builds the images with Docker.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # before a release

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  all:
    strategy:
      fail-fast: false
      matrix:
        tier: [build, scripts, chart, image, limits, agent-limits, faults, age, clients, judges, determinism,
               mutants, seeds, whole, pods, rooms, site]
    uses: ./.github/workflows/tier.yml
    with:
      tier: ${{ matrix.tier }}

  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: docker build --target sidecar --tag synod/sidecar .
      - run: docker build --target operator --tag synod/operator .
      - name: Take a lock in the image
        run: >-
          docker run --rm -i --pull=never --entrypoint synodctl synod/sidecar
          dev --quiet -f - -- synodctl lock run test -- synodctl --version <deploy/examples/minimal.yaml
