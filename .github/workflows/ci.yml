name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
  workflow_call: # by the release

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12 # scripts/dev/install-test-tools names its packages
      # The drills create network namespaces. The init process reaps killed nodes.
      options: --init --privileged --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Git
        run: |
          apt-get -qq update
          apt-get -qq install --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - name: Lint and test
        run: .ci/run
        timeout-minutes: 90
      - name: Release check
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: scripts/dev/release-check
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-reports
          path: "**/target/surefire-reports"
