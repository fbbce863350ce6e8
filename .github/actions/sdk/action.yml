name: Install the SDK
description: Installs one .NET SDK on a runner, and hides the runner's own.
inputs:
  version:
    description: A version such as 11.0.100, or the newest of a release, such as 11.0.x
    default: 11.0.x
runs:
  using: composite
  steps:
    # global.json takes the lowest SDK that it accepts, and runners have several. So this one gets a folder of its own.
    - uses: actions/setup-dotnet@v5
      with:
        dotnet-version: ${{ inputs.version }}
      env:
        DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
    - shell: bash
      run: |
        dotnet --list-sdks
        if [ "$(dotnet --list-sdks | wc -l)" -ne 1 ]; then echo "The job must see exactly one SDK."; exit 1; fi
