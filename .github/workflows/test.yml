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
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/install
      - name: Allow user namespaces, in which tests mount small disks
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./test
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs
          path: target/test

  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: docker build --target sidecar --tag synod/sidecar .
      - run: docker build --target operator --tag synod/operator .
      - name: Take a lock in the image
        run: >-
          docker run --rm -i --pull=never --entrypoint synodctl synod/sidecar
          dev --quiet -f - -- synodctl lock run test -- synodctl --version <deploy/examples/minimal.yaml
