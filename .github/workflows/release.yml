# Publishes a release for a tag such as v0.12.0. docs/internals/first-release.md lists the settings that it needs.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency: release-${{ github.ref }}

jobs:
  test:
    uses: ./.github/workflows/test.yml

  full:
    uses: ./.github/workflows/nightly.yml

  build:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - if: vars.REGISTRY_HOST == ''
        run: |
          echo "::error::Set the variable REGISTRY_HOST of this repository; see docs/internals/first-release.md"
          exit 1
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          check-latest: true # the images contain its runtime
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
      - run: >-
          deploy/release --version "${GITHUB_REF_NAME#v}" --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          --into "$RUNNER_TEMP/release"
      - name: Take a lock with the folder and with the image of this release
        working-directory: ${{ runner.temp }}
        run: |
          lock=(dev --quiet -f - -- synodctl lock run test -- synodctl --version)
          tar -xzf release/synodctl-*-linux-*.tar.gz
          PATH=$PWD/synodctl-${GITHUB_REF_NAME#v}/bin:$PATH synodctl "${lock[@]}" <release/examples/minimal.yaml
          docker load --input release/images/sidecar-*.tar
          docker run --rm -i --pull=never --entrypoint synodctl "synod/sidecar:${GITHUB_REF_NAME#v}" \
            "${lock[@]}" <release/examples/minimal.yaml
      - uses: actions/upload-artifact@v7
        with:
          name: build-${{ matrix.runner }}
          overwrite: true
          path: ${{ runner.temp }}/release
          include-hidden-files: true

  scan:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: build-*
          path: ${{ runner.temp }}/builds
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: tests/pods/cluster build grype
      - run: deploy/check-scan
      - run: deploy/scan "$RUNNER_TEMP"/builds/*

  # Repeating only this job publishes the same bytes. A new build would not.
  publish:
    needs: [test, full, build, scan]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: build-* # a tier that failed before it was repeated has left its logs
          path: ${{ runner.temp }}/builds
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - name: Install crane and cosign
        run: |
          go install github.com/google/go-containerregistry/cmd/crane@v0.22.1
          go install github.com/sigstore/cosign/v3/cmd/cosign@v3.1.7
      - name: Publish the images and the chart
        env:
          HOST: ${{ vars.REGISTRY_HOST }}
          TOKEN: ${{ github.token }}
          COSIGN_KEY: ${{ secrets.COSIGN_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
        run: |
          crane auth login "$HOST" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          options=(--publish "$HOST/${GITHUB_REPOSITORY,,}")
          for build in "$RUNNER_TEMP"/builds/*; do options+=(--from "$build"); done
          [[ -z $COSIGN_KEY ]] || options+=(--key env://COSIGN_KEY)
          deploy/release "${options[@]}"
      - name: Attach the archives and the client packages
        working-directory: target/release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          # An earlier attempt has finished, and its files cannot be replaced.
          [[ $(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft) != false ]] || exit 0
          name=synod-${GITHUB_REF_NAME#v}
          mv published "$name"
          tar -czf "$name-all.tar.gz" "$name"
          # An immutable release accepts files only while it is a draft, so it is published last.
          options=(--draft --verify-tag --notes-file "$name/README.md")
          [[ $GITHUB_REF_NAME != *-* ]] || options+=(--prerelease)
          gh release view "$GITHUB_REF_NAME" >/dev/null || gh release create "$GITHUB_REF_NAME" "${options[@]}"
          find "$name-all.tar.gz" "$name" "$name"/{python,node} -maxdepth 1 -type f ! -name '*.md' \
            -exec gh release upload --clobber "$GITHUB_REF_NAME" {} +
          gh release edit "$GITHUB_REF_NAME" --draft=false

  # Each client has a job of its own, which gets only the rights that it needs, and can be repeated alone.
  java:
    needs: publish
    if: vars.PUBLISH_JAVA == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    environment: release
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: build-ubuntu-24.04
          path: ${{ runner.temp }}/release
      - run: deploy/publish-client java "$RUNNER_TEMP/release"
        env:
          MAVEN_CENTRAL_USERNAME: ${{ secrets.MAVEN_CENTRAL_USERNAME }}
          MAVEN_CENTRAL_PASSWORD: ${{ secrets.MAVEN_CENTRAL_PASSWORD }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}

  python:
    needs: publish
    if: vars.PUBLISH_PYTHON == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    permissions:
      contents: read
      id-token: write # for trusted publishing
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: build-ubuntu-24.04
          path: ${{ runner.temp }}/release
      - run: deploy/publish-client python "$RUNNER_TEMP/release"

  node:
    needs: publish
    if: vars.PUBLISH_NODE == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    permissions:
      contents: read
      id-token: write # for trusted publishing
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: build-ubuntu-24.04
          path: ${{ runner.temp }}/release
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - run: deploy/publish-client node "$RUNNER_TEMP/release"
        env:
          NPM_CONFIG_PROVENANCE: "true"

  go:
    needs: publish
    if: vars.PUBLISH_GO == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: build-ubuntu-24.04
          path: ${{ runner.temp }}/release
      - run: deploy/publish-client go "$RUNNER_TEMP/release"

  # The site shows one version, so a release candidate does not replace it.
  site:
    needs: publish
    if: vars.PUBLISH_SITE == 'true' && !contains(github.ref_name, '-')
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: github-pages
    permissions:
      pages: write
      id-token: write # proves to GitHub Pages where the site comes from
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: build-ubuntu-24.04
          path: ${{ runner.temp }}/release
      # GitHub Pages refuses two artifacts of one name, which a repeated job would leave.
      - uses: actions/upload-pages-artifact@v5
        with:
          name: site-${{ github.run_attempt }}
          path: ${{ runner.temp }}/release/site
      - uses: actions/deploy-pages@v5
        with:
          artifact_name: site-${{ github.run_attempt }}
