# Also runs daily, because advisories and base images change without a commit.
name: Supply chain

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: 17 4 * * *
  workflow_call:

permissions:
  contents: read

jobs:
  dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: scan
          create-args: osv-scanner=2
          init-shell: none
      - name: Write the SBOMs
        run: ./mvnw -B -ntp -Dmaven.test.skip -Dassembly.skipAssembly package
      - name: Scan for known vulnerabilities
        run: micromamba run -n scan osv-scanner scan source --config .github/osv-scanner.toml -L target/muster.cdx.json -L dashboard/dashboard.cdx.json

  image:
    # A release builds and starts its own images.
    if: github.ref_type != 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        kind: [jvm, native]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the image
        run: docker build -f Dockerfile.${{ matrix.kind }} -t muster .
      - name: Check that it forms a cluster
        env:
          COMPOSE_FILE: examples/compose.yaml
          MUSTER_IMAGE: muster
        run: |
          trap 'docker compose logs' EXIT
          docker compose up --wait
          docker compose exec -T n1 cat /setup/https-ca.crt >ca.crt
          curl --fail --cacert ca.crt https://127.0.0.1:8081/q/health/ready
