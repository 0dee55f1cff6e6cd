name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # .ci/install needs root on Debian. Some tests create mount and network namespaces, and use IPv6.
    container:
      image: debian:12
      options: --init --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0
    env:
      LANG: C.UTF-8
    strategy:
      fail-fast: false
      matrix:
        stage: [integration, compatibility, coverage, mutants, searches]
    steps:
      - run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git procps
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v5
        with:
          # The tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - if: matrix.stage == 'coverage' || matrix.stage == 'integration'
        uses: mamba-org/setup-micromamba@v2
      - if: matrix.stage == 'integration'
        run: .ci/install nginx haproxy redis-server chromium chromedriver firefox-esr geckodriver && mvn -B verify -Pintegration
      - if: matrix.stage != 'integration'
        run: .ci/campaigns ${{ matrix.stage }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.stage }}
          path: |
            target/campaigns
            **/target/*-reports

  archive:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B package -DskipTests -pl :kv-dist -am
      - uses: actions/upload-artifact@v6
        with:
          name: archive
          path: tools/kv-dist/target/quoin-[0-9]*.tar.gz
          if-no-files-found: error
          retention-days: 3

  platforms:
    name: archive on ${{ matrix.runner }}
    needs: archive
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        runner: [windows-2025, macos-15, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v5
        with:
          sparse-checkout: .ci
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v6
        with:
          name: archive
      - run: .ci/smoke quoin-*.tar.gz
        shell: bash

  # The runner has Docker, kind, kubectl and Helm.
  containers:
    name: ${{ matrix.script }}
    needs: archive
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        script: [smoke-compose, smoke-chart]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v6
        with:
          name: archive
          path: tools/kv-dist/target
      - run: .ci/${{ matrix.script }}

  advisories:
    name: advisories of ${{ matrix.module }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - {module: kv-dist, sbom: quoin.cdx.json}
          - {module: kv-bench, sbom: quoin-bench.cdx.json}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B package -DskipTests -pl :${{ matrix.module }} -am
      - uses: anchore/scan-action@v7
        with:
          sbom: tools/${{ matrix.module }}/target/sbom/${{ matrix.sbom }}
          severity-cutoff: high
          output-format: table
