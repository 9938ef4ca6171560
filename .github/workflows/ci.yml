# Runs the stages of .ci/run as parallel jobs. The first failure cancels the others.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  stages:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      # .ci/tools.sh installs Debian's packages, and simulated pods need network namespaces.
      image: node:26-bookworm
      options: --privileged --init
    strategy:
      matrix:
        include:
          - name: lint
            command: .ci/extended --lint
          - name: verify
            command: ./verify
          - name: faults
            command: ./verify build; .ci/extended archive faults
          - name: clients
            command: ./verify build; .ci/extended archive clients client-api
          - name: compatibility
            command: ./verify build; .ci/extended compatibility
          - name: browser
            command: ./verify build; .ci/extended browser
          - name: slow-unit-and-upgrade
            command: ./verify build; .ci/extended slow-unit simulations profiles released-data release upgrade
    env:
      LC_ALL: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          # Several stages build the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache@v5
        with:
          path: /root/.m2
          key: maven-${{ matrix.name }}-${{ hashFiles('**/pom.xml') }}
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the stages
        shell: bash
        run: |
          git config --global --add safe.directory "$PWD"
          source .ci/tools.sh
          ${{ matrix.command }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ matrix.name }}
          path: |
            target/stages
            target/cluster-logs
