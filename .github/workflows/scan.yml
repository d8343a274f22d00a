# Builds a release of main each night, and scans it for known vulnerabilities. release.yml scans what it publishes.
name: scan

on:
  schedule:
    - cron: "47 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          check-latest: true
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/install
      - name: Update the packages that are copied into the images
        run: sudo apt-get update && sudo apt-get install --yes ca-certificates libc6 libgcc-s1
      - run: deploy/release --into "$RUNNER_TEMP/release"
      - run: tests/pods/cluster build grype
      - run: deploy/check-scan
      - run: deploy/scan "$RUNNER_TEMP/release"
