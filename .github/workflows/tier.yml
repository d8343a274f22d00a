# Runs one tier of ./test on a machine of its own. tests/README.md describes the tiers.
name: tier

on:
  workflow_call:
    inputs:
      tier:
        type: string
        required: true
      full:
        description: Whether the tier has its long form, with new seeds
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    name: ${{ inputs.tier }}
    runs-on: ubuntu-24.04
    # .ci/run stops a tier before these limits, so that it still prints its results.
    timeout-minutes: ${{ inputs.full && 360 || 100 }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # tests of upgrades build earlier releases
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15" # for the tests of the client; the next step sets python3
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Prepare the machine
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # tests mount small disks in user namespaces
          sudo modprobe br_netfilter # for the Kubernetes node
          chmod o+x ~ # some tests run the checkout as another user
      - name: Make room for the long tiers
        if: inputs.full
        run: |
          # A runner promises only 14 GB.
          sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/{dotnet,swift} /opt/hostedtoolcache/CodeQL
          df -h /
          # The package of MariaDB replaces MySQL, and cannot read its data.
          sudo apt-get purge --yes 'mysql-server*' 'mysql-client*'
          sudo rm -rf /var/lib/mysql
          # The Docker that the tier systems starts would otherwise use this containerd.
          sudo systemctl stop docker.socket docker containerd

      # A saved cache cannot be changed. So each is saved only by a tier that fills it completely.
      - id: maven
        uses: actions/cache/restore@v6
        with:
          path: ~/caches/maven
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - id: programs
        uses: actions/cache/restore@v6
        with:
          path: ~/caches/programs
          key: >-
            programs-${{ startsWith(inputs.tier, 'newest-') && 'newest' || 'usual' }}-${{
            hashFiles('tests/pods/kubernetes/programs/**', 'tests/pods/kubernetes/lib/build.sh') }}
      - name: Give the caches to root
        run: |
          mkdir -p ~/caches/{maven,programs}
          sudo chown -R root: ~/caches
          sudo mount --mkdir --bind ~/caches/maven ~root/.m2/repository
          sudo mount --mkdir --bind ~/caches/programs ~root/.cache/synod-e2e

      - name: Run the tier as root
        env:
          TIER: ${{ inputs.tier }}
          FULL: ${{ inputs.full && '--full' || '' }}
        run: sudo --set-home env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run ${FULL:+"$FULL"} "$TIER"

      - name: Take the caches back
        # A build in the background may still delete files.
        run: sudo chown -R "$USER:" ~/caches || true
      - if: inputs.tier == 'build' && steps.maven.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ~/caches/maven
          key: ${{ steps.maven.outputs.cache-primary-key }}
      - if: endsWith(inputs.tier, 'pods') && steps.programs.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ~/caches/programs
          key: ${{ steps.programs.outputs.cache-primary-key }}

      # The logs belong to root, and an artifact refuses some names of files.
      - name: Pack the logs
        if: failure()
        run: >-
          sudo tar --ignore-failed-read -czf "$RUNNER_TEMP/logs.tar.gz"
          target/test tests/clients/target/logs tests/rooms/target/logs tests/pods/target/e2e /var/tmp/synod-e2e/logs
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ inputs.tier }}${{ inputs.full && '-full' || '' }}-${{ github.run_attempt }}
          path: ${{ runner.temp }}/logs.tar.gz
