# Runs each slice of `npm test -- --long` on a machine of its own.
name: Long tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      slices: ${{ steps.list.outputs.slices }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - id: list
        shell: bash
        run: |
          slices=$(node scripts/test.ts --list | jq -cRn '[inputs | split(" ")[0]]')
          echo "slices=$slices" >> "$GITHUB_OUTPUT"

  slice:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        slice: ${{ fromJSON(needs.list.outputs.slices) }}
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
      # Two slices install other versions of PostgreSQL with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      # The lab needs root for its namespaces and system packages.
      - run: sudo env "PATH=$PATH" CI=true BULKHEAD_CI=1 npm test -- --long --only "$SLICE"
        env:
          SLICE: ${{ matrix.slice }}
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: ${{ matrix.slice }}
