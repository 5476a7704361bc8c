# Builds and tests a release for each version tag, and uploads it as a draft: see docs/development/releasing.md.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    # The image's base files come from this container's Debian packages.
    container:
      image: debian:bookworm
      # --privileged: the build and the tests create namespaces.
      # --init: reaps the nodes that tests kill.
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      # Git must be installed first, or the checkout is no repository.
      - name: Install security updates, JDK 17 and the base tools
        env:
          DEBIAN_FRONTEND: noninteractive
        run: |
          apt-get -o Acquire::Retries=3 update -q
          apt-get -o Acquire::Retries=3 upgrade -y -q
          apt-get -o Acquire::Retries=3 install -y -q --no-install-recommends \
            adduser ca-certificates curl git iproute2 openjdk-17-jdk-headless procps runc systemd unzip xz-utils
          git config --system --add safe.directory "$GITHUB_WORKSPACE"

      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Install JDK 25
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"

      - name: Link JDK 25 for .ci/common and keep JDK 17 as the default
        run: |
          ln -s "$JAVA_HOME" /usr/lib/jvm/temurin-25
          echo /usr/lib/jvm/java-17-openjdk-amd64/bin >>"$GITHUB_PATH"

      # The runner overrides HOME, but Maven keeps its repository in the account's home, and scripts expect both to agree.
      - name: Build the release
        env:
          DEB_MAINTAINER: ${{ vars.DEB_MAINTAINER }}
          SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}
        run: HOME=/root dist/bin/release

      # Stored before the tests, so that the programs that they download cannot change the files.
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          compression-level: 0
          if-no-files-found: error

      - name: Install micromamba, which supplies Helm
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none

      - name: Test the release as a user
        run: |
          HOME=/root QUORLITE_RELEASE=$PWD/target/release .ci/acceptance ReleaseFolder | tee target/acceptance.log
          if grep '^NOT RUN' target/acceptance.log; then exit 1; fi

  # Only this job may write, and it runs no code from the repository.
  upload:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release

      # A GitHub release has no folders, so the Maven repository is uploaded as one archive.
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check --strict --quiet SHA256SUMS
          tar -czf "quorlite-${GITHUB_REF_NAME#v}-maven.tar.gz" maven
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Quorlite ${GITHUB_REF_NAME#v}" --notes-file RELEASE-NOTES.md \
            quorlite* RELEASE-NOTES.md SHA256SUMS
