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
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: tests
            command: .ci/run
          - name: long
            command: scripts/check.sh long
          - name: native
            command: scripts/check.sh native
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
      - run: ${{ matrix.command }}
        env:
          CI: 'true'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: linux-${{ matrix.name }}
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
        with:
          fetch-depth: 0
      - uses: ./.github/actions/sdk
      - name: The README's commands, with the bash of macOS
        if: runner.os == 'macOS'
        run: |
          export PATH=/bin:$PATH
          scripts/cluster.sh up
          scripts/test.sh
          scripts/cluster.sh down
      - name: The README's commands for PowerShell
        if: runner.os == 'Windows'
        shell: pwsh
        run: |
          $PSNativeCommandUseErrorActionPreference = $true
          dotnet run --project src/Cli -c Release -- dev up
          dotnet test
          dotnet run --project src/Cli -c Release --no-build -- dev down
      - name: Install without bash
        shell: pwsh
        run: |
          $PSNativeCommandUseErrorActionPreference = $true
          dotnet pack -o artifacts/packages
          dotnet tool install --global kraftsharp --source artifacts/packages
          kraftsharp --version
      - run: scripts/pack.sh client
        shell: bash
