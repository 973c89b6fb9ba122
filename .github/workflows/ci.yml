# Runs .ci/run, which defines what CI checks.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build each release from its commit.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      # The lab needs root for its namespaces and system packages.
      - run: sudo env "PATH=$PATH" CI=true .ci/run
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: timings
          path: test-results/timings
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: ci
