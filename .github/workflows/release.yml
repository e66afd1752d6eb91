# Makes a draft release. It has no signing key: docs/develop/releasing.md says how to sign and publish the draft.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The runner guarantees only 14 GB of free disk.
      - name: Prepare the runner
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet

      # Programs that are built on Debian 12 also run on RHEL 9. The image and the appliance need root with mounts,
      # and podman cannot keep its layers in those of a container.
      - name: Start Debian
        run: |
          docker run --detach --name debian --privileged --init --workdir /quorate \
            --volume "$PWD:/quorate" --volume /var/lib/containers \
            rust:1.100-bookworm sleep infinity
          docker exec debian git config --global --add safe.directory '*'
          docker exec debian rustup component add llvm-tools
          docker exec debian rustup target add x86_64-pc-windows-gnu
          # The image gets this system's C library and CA certificates.
          docker exec debian sh -c 'apt-get update && apt-get upgrade --yes'
          docker exec debian ops/dev/packages build pam packaging release

      - name: Build
        env:
          RELEASE_KEY: ${{ vars.RELEASE_KEY }}
        run: |
          echo "${RELEASE_KEY:?set this variable of the repository to the content of release.pub}" |
            docker exec --interactive debian tee /root/release.pub
          docker exec debian ops/release --trust /root/release.pub
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: target/dist
          if-no-files-found: error
          retention-days: 7

  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          path: target/built
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: ops/draft "$GITHUB_REF_NAME" target/built/*/*
