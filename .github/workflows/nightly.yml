name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: simulate
            command: scripts/check.sh simulate --seconds 3600
          - name: mutate
            command: scripts/check.sh mutate
          - name: models
            command: scripts/check.sh models
          # Network namespaces and small file systems need root.
          - name: chaos
            command: sudo --preserve-env env "PATH=$PATH" scripts/check.sh chaos --minutes 30
          - name: platforms
            command: scripts/check.sh platforms
          - name: pages
            command: scripts/check.sh pages
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: always() && matrix.name == 'chaos'
        with:
          name: chaos
          path: artifacts/chaos
      - uses: actions/upload-artifact@v4
        if: failure() && matrix.name == 'platforms'
        with:
          name: platforms
          path: artifacts/platforms/*/*/*.log
