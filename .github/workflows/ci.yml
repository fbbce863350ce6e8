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
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The tests install their clients by the names of Debian's packages.
    container:
      image: debian:12
      options: --init
    steps:
      - name: Install the tools that the image lacks
        run: apt-get -q update && apt-get -q -y install --no-install-recommends bzip2 ca-certificates curl git libicu72 procps
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the version of a package counts the commits
      - uses: ./.github/actions/setup
        with:
          kafka: 'true'
      - run: .ci/run
        env:
          CI: 'true'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: linux
          path: |
            artifacts/tests
            artifacts/console

  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet test tests/Unit -c Release
      - run: dotnet test tests/Integration -c Release
        if: ${{ !cancelled() }}
