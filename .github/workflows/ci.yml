name: CI

on:
  push:
    branches: [main]
  pull_request:
  # For the extended tests, and for advisories, which appear without any change to the code.
  schedule:
    - cron: "17 5 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    # Without a cache, the programs of all earlier releases are built first.
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none

      - name: Prepare the runner
        run: |
          # The runner guarantees only 14 GB of free disk.
          sudo rm -rf /usr/local/lib/android /usr/share/dotnet
          # This profile would also confine the tests' rsyslogd, and keep it out of their temporary directories.
          if sudo grep -q '^rsyslogd ' /sys/kernel/security/apparmor/profiles; then
            sudo apparmor_parser --remove /etc/apparmor.d/usr.sbin.rsyslogd
          fi

      # The tests need the packages of Debian 12, and root with network namespaces, mounts and FUSE.
      - name: Start Debian
        run: |
          docker run --detach --name debian --privileged --init --shm-size 2g \
            --sysctl net.ipv6.conf.all.disable_ipv6=0 --env CI=true --workdir /quorate \
            --volume "$PWD:/quorate" \
            --volume "$RUNNER_TEMP/bin/micromamba:/usr/local/bin/micromamba:ro" \
            --volume "$(dirname "$(command -v node)")/..:/opt/node:ro" \
            rust:1.100-bookworm sleep infinity
          docker exec debian ln -s /opt/node/bin/node /opt/node/bin/npm /usr/local/bin
          docker exec debian git config --global --add safe.directory '*'
          docker exec debian rustup component add clippy rustfmt

      - name: Restore the programs of earlier releases
        id: released
        uses: actions/cache/restore@v4
        with:
          path: target/released
          key: released-bookworm-${{ hashFiles('cluster-tests/released/*.tar.gz') }}
          restore-keys: released-bookworm-
      - name: Build those that are missing
        run: docker exec debian ops/dev/released --build
      # Saved at once, so that a failing test does not lose them.
      - name: Save them
        if: steps.released.outputs.cache-hit != 'true'
        uses: actions/cache/save@v4
        with:
          path: target/released
          key: ${{ steps.released.outputs.cache-primary-key }}

      - name: Cache the test runner
        uses: actions/cache@v4
        with:
          path: target/nextest
          key: nextest-bookworm-${{ hashFiles('ops/test') }}

      - name: Run the tests
        run: docker exec debian ops/test ${{ github.event_name == 'schedule' && '--all' || '' }}

  advisories:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install cargo-deny
        run: ops/dev/conda cargo-deny cargo-deny
      - name: Check advisories, licences, sources and bans
        run: target/cargo-deny/bin/cargo-deny --locked check
