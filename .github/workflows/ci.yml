# Runs the gate for every change, and the extended tests every night.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: 43 2 * * *

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  tests:
    name: ${{ github.event_name == 'schedule' && 'extended' || 'gate' }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 150 || 45 }}
    container:
      # .ci/tools.sh installs Debian's packages, and simulated pods need network namespaces.
      image: node:26-bookworm
      options: --privileged --init
    env:
      LC_ALL: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          # The lint looks for the merge base, and several stages build the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache@v5
        with:
          path: /root/.m2
          key: maven-${{ hashFiles('**/pom.xml') }}
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the stages
        shell: bash
        env:
          TIER: ${{ github.event_name == 'schedule' && 'extended' || 'run' }}
        run: |
          git config --global --add safe.directory "$PWD"
          ".ci/$TIER"
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs
          path: |
            target/stages
            target/cluster-logs
