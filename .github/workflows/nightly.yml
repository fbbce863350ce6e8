name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  engines:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the chart takes over the manifest of an earlier release
      - uses: ./.github/actions/sdk
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0 # as in docs/reference/tested-with.md
      - run: sudo apt-get -q update && sudo apt-get -q -y install kcat
      - run: scripts/check.sh install --docker default image
      - run: kind create cluster && kind load docker-image kraftsharp:latest
      - run: scripts/check.sh install --kubernetes kind-kind kubernetes

  sdks:
    strategy:
      fail-fast: false
      matrix:
        sdk: [11.0.100, 11.0.x] # the oldest and the newest that global.json accepts
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/sdk
        with:
          version: ${{ matrix.sdk }}
      - run: scripts/cluster.sh up && scripts/test.sh && scripts/cluster.sh down
      - run: scripts/check.sh efcore
        if: matrix.sdk == '11.0.x'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: sdk-${{ matrix.sdk }}
          path: artifacts/tests

  threads:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-latest, ubuntu-24.04-arm] # arm64 reorders more memory accesses than x64
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/sdk
      - run: scripts/check.sh chaos --threads --minutes 20
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: threads-${{ matrix.runner }}
          path: artifacts/chaos

  sqlserver:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    services:
      sqlserver:
        image: mcr.microsoft.com/mssql/server:2022-latest
        env:
          ACCEPT_EULA: 'Y'
          MSSQL_SA_PASSWORD: Only-for-this-job-1
        ports:
          - 127.0.0.1:1433:1433
        options: >-
          --health-cmd "/opt/mssql-tools18/bin/sqlcmd -C -b -S 127.0.0.1 -U sa -P Only-for-this-job-1 -Q 'SELECT 1'"
          --health-interval 5s --health-timeout 10s --health-retries 30
    env:
      KRAFTSHARP_SQLSERVER: Server=127.0.0.1,1433;User Id=sa;Password=Only-for-this-job-1;TrustServerCertificate=true
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/sdk
      - run: dotnet build tests/Integration -c Release -p:RunAnalyzers=false
      # A skipped test fails the job, so that it cannot pass without the server.
      - run: >-
          dotnet tests/Integration/bin/Release/net11.0/KRaftSharp.Tests.Integration.dll
          -noColor -failSkips -class '*OnSqlServer'

  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: advisories
            command: scripts/check.sh advisories
          - name: simulate
            command: scripts/check.sh simulate --seconds 3600
          - name: properties
            command: scripts/check.sh properties --seconds 3600
          - name: mutate
            command: scripts/check.sh mutate
          - name: plant
            command: scripts/check.sh plant ack-before-replication
          - name: models
            command: scripts/check.sh models
          - name: chaos
            command: scripts/check.sh chaos --minutes 30
            packages: iproute2 nftables e2fsprogs
          - name: rolling-restart
            command: scripts/check.sh rolling-restart
            packages: iproute2 nftables e2fsprogs
          - name: upgrade
            command: scripts/check.sh upgrade
            packages: iproute2 nftables e2fsprogs
          - name: migrate
            command: scripts/check.sh migrate
            packages: openjdk-17-jre-headless maven
          - name: stack
            command: scripts/check.sh stack
            packages: openjdk-17-jdk-headless maven postgresql prometheus
          - name: install
            command: scripts/check.sh install
            packages: gcc libc6-dev zlib1g-dev iproute2 jq lintian systemd xz-utils
          - name: counts
            command: scripts/bench.sh cost counts --check --rounds 7
            packages: gcc libc6-dev zlib1g-dev strace valgrind
          - name: platforms
            command: scripts/check.sh platforms
          - name: pages
            command: scripts/check.sh pages
          - name: commands
            command: scripts/check.sh commands
          - name: copies
            command: scripts/check.sh copies
            kafka: true
          - name: kafka-tools
            command: scripts/check.sh kafka-tools
            kafka: true
          - name: endurance
            command: scripts/soak.sh endurance --minutes 120
            packages: gcc libc6-dev zlib1g-dev e2fsprogs
            kafka: true
          - name: soak-operations
            command: scripts/soak.sh operations
            kafka: true
          - name: soak-service
            command: scripts/soak.sh service && scripts/soak.sh queue && scripts/soak.sh worker && scripts/soak.sh outbox
            kafka: true
          - name: soak-java
            command: scripts/soak.sh groups java && scripts/soak.sh share
            kafka: true
          - name: soak-mixed
            command: scripts/soak.sh mixed together && scripts/soak.sh mixed move
            kafka: true
          - name: soak-secure
            command: scripts/soak.sh secure
            packages: krb5-kdc krb5-user libsasl2-modules-gssapi-mit
            kafka: true
    runs-on: ubuntu-latest
    timeout-minutes: 240
    # The scripts install programs by the names of Debian's packages. Namespaces and small file systems need privileges.
    container:
      image: debian:12
      options: --init --privileged
    env:
      CI: 'true'
    steps:
      - name: Install the tools that the image lacks
        run: >-
          apt-get -q update && apt-get -q -y install --no-install-recommends
          bzip2 ca-certificates curl git libicu72 procps ${{ matrix.packages }}
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade and the counts build an earlier commit
      - uses: ./.github/actions/setup
        with:
          kafka: ${{ matrix.kafka }}
      - run: scripts/lib/install-clients.sh
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v6
        if: always() && matrix.name == 'chaos'
        with:
          name: chaos
          path: artifacts/chaos
      - uses: actions/upload-artifact@v6
        if: always() && matrix.name == 'endurance'
        with:
          name: endurance
          path: artifacts/endurance/*/*.*
      - uses: actions/upload-artifact@v6
        if: failure() && (matrix.name == 'stack' || matrix.name == 'migrate')
        with:
          name: ${{ matrix.name }}
          path: artifacts/${{ matrix.name }}
      - uses: actions/upload-artifact@v6
        if: failure() && matrix.name == 'platforms'
        with:
          name: platforms
          path: |
            artifacts/platforms/*/*/*.log
            artifacts/platforms/*/default/results
