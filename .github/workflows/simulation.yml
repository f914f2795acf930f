name: Simulation

on:
  schedule:
    - cron: "43 0 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    runs-on: ubuntu-24.04
    timeout-minutes: 330 # the last seeds and their reductions end after the search
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - name: Search with fresh seeds
        shell: bash # with pipefail
        run: scripts/dev/simulate --minutes 240 --keep-going | tee simulation.log
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: simulation
          path: simulation.log
