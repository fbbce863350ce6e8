name: Set up
description: Installs the SDK and the package managers with which the scripts install the rest, in a Debian container.
inputs:
  kafka:
    description: Whether to install Java and Apache Kafka
    default: 'false'
runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-dotnet@v5
      with:
        dotnet-version: 10.0.x
    - uses: actions/setup-node@v6
      with:
        node-version: 24
    - uses: mamba-org/setup-micromamba@v3 # for SeaweedFS
      with:
        init-shell: none
    - if: inputs.kafka == 'true'
      shell: bash
      run: |
        apt-get -q -y install --no-install-recommends openjdk-17-jdk-headless
        mkdir /opt/kafka
        curl -fsSL --retry 5 https://archive.apache.org/dist/kafka/4.4.0/kafka_2.13-4.4.0.tgz | tar -xz -C /opt/kafka --strip-components 1
        echo KRAFTSHARP_KAFKA_HOME=/opt/kafka >>"$GITHUB_ENV"
