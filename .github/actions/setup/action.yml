name: Set up
description: Installs the SDK and the package managers with which the scripts install the rest, in a Debian container.
inputs:
  kafka:
    description: Whether to install Java and Apache Kafka
    default: 'false'
  kafka-version:
    description: The release of Apache Kafka
    default: 4.4.0
runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-dotnet@v5
      with:
        dotnet-version: 11.0.x
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3 # for SeaweedFS
      with:
        init-shell: none
    # Apache's archive throttles and bans automated downloads, so the jobs share one copy.
    - if: inputs.kafka == 'true'
      id: kafka
      uses: actions/cache/restore@v5
      with:
        path: /opt/kafka-download
        key: kafka_2.13-${{ inputs.kafka-version }}
    - if: inputs.kafka == 'true'
      shell: bash
      env:
        VERSION: ${{ inputs.kafka-version }}
        IS_CACHED: ${{ steps.kafka.outputs.cache-hit }}
      run: |
        apt-get -q -y install --no-install-recommends openjdk-17-jdk-headless
        mkdir -p /opt/kafka /opt/kafka-download
        cd /opt/kafka-download
        archive=kafka_2.13-$VERSION.tgz
        if [ "$IS_CACHED" != true ]; then
          url=https://archive.apache.org/dist/kafka/$VERSION/$archive
          curl -fsSL --retry 5 --remote-name-all "$url" "$url.sha512"
        fi
        # The file has the archive's name, a colon, and groups of hexadecimal digits on several lines.
        published=$(tr -d '[:space:]' <"$archive.sha512")
        echo "${published##*:}  $archive" | sha512sum --check --strict
        tar -xzf "$archive" -C /opt/kafka --strip-components 1
        echo KRAFTSHARP_KAFKA_HOME=/opt/kafka >>"$GITHUB_ENV"
    # This saves the copy at once, so that a job whose tests fail also fills the cache.
    - if: inputs.kafka == 'true' && steps.kafka.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: /opt/kafka-download
        key: ${{ steps.kafka.outputs.cache-primary-key }}
