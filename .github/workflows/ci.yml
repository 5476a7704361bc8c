# Runs the shards of .ci/run for every push and pull request, and .ci/hunt and .ci/acceptance once a week.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * 0"

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(github.event_name == 'schedule' && '["hunt", "acceptance"]' || '["core", "server", "cluster", "release"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.job == 'acceptance' && 300 || 90 }}
    # The scripts in .ci install their tools with apt-get, so they need Debian and root.
    container:
      image: debian:bookworm
      # --privileged: tests mount file systems, create namespaces and run strace.
      # --volume: loop devices that are created after the container starts appear only in the host's /dev.
      # --init: reaps the nodes that tests kill.
      # --sysctl: some tests need the IPv6 loopback address, and .ci/run fails on skipped tests.
      options: --privileged --volume /dev:/dev --init --sysctl net.ipv6.conf.lo.disable_ipv6=0
    env:
      LANG: C.UTF-8
    defaults:
      run:
        shell: bash
    steps:
      # Git must be installed first, or the checkout has no history.
      - name: Install JDK 17 and the base tools
        env:
          DEBIAN_FRONTEND: noninteractive
        run: |
          apt-get -o Acquire::Retries=3 update -q
          apt-get -o Acquire::Retries=3 install -y -q --no-install-recommends \
            ca-certificates curl git iproute2 openjdk-17-jdk-headless openssl procps python3 unzip xz-utils
          git config --system --add safe.directory "$GITHUB_WORKSPACE"

      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases from the history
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

      - name: Install micromamba
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none

      # The runner overrides HOME, but Maven keeps its repository in the account's home, and scripts expect both to agree.
      - name: Run a shard of the gate
        if: github.event_name != 'schedule'
        run: HOME=/root .ci/run ${{ matrix.job }}

      - name: Search for rare failures
        if: matrix.job == 'hunt'
        run: HOME=/root .ci/hunt 60

      - name: Run the acceptance tests
        if: matrix.job == 'acceptance'
        run: HOME=/root .ci/acceptance

      - name: Upload the failure logs
        if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: failure-logs-${{ matrix.job }}-${{ github.run_attempt }}
          retention-days: 14
          path: |
            **/target/test-failures/
            **/target/surefire-reports*/
            jepsen-style-tests/target/faults/**/*.html
            jepsen-style-tests/target/faults/**/*.json*
            jepsen-style-tests/target/faults/**/logs/
            testing/system-tests/target/evidence/
            target/*/build.log
            target/former/*/build.log
            target/hunt/*/*.log
            target/fuzz/*/*.log
            target/fuzz/*/crash-*
            target/fuzz/*/timeout-*

  # The libraries, the test kit and the starter support these systems for development.
  laptop:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "21"
      - shell: bash
        run: ./mvnw -B -ntp package -Pfull -pl :quorlite-spring-boot-starter -am -Dtest=StarterTest,PortabilityTest -Dsurefire.failIfNoSpecifiedTests=false
