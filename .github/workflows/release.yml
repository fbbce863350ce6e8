# A tag such as v0.5 builds everything, and keeps it with the run. CONTRIBUTING.md says how to turn on publishing.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  IMAGE: ${{ vars.RELEASE_IMAGE }}

jobs:
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    outputs:
      version: ${{ steps.version.outputs.version }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the version counts the commits
      - uses: ./.github/actions/sdk
      - name: Compare the tag with the version
        id: version
        run: |
          version=$(bash -c 'source scripts/lib/common.sh; find_version; echo "$version"')
          if [[ $GITHUB_REF_NAME != "v$version" && $GITHUB_REF_NAME != "v${version%.*}" ]]; then
            echo "The tag of this commit must be v${version%.*} or v$version."; exit 1
          fi
          echo "version=$version" >>"$GITHUB_OUTPUT"
      - run: scripts/pack.sh release artifacts/release
      - name: Package the chart and the manifests
        env:
          VERSION: ${{ steps.version.outputs.version }}
        run: |
          chart=packaging/helm/kraftsharp
          sed -i "s|^  repository: .*|  repository: ${IMAGE:-kraftsharp}|" $chart/values.yaml
          sed -i "s|^appVersion: .*|appVersion: $VERSION|" $chart/Chart.yaml
          cp LICENSE NOTICE $chart
          helm lint --strict $chart
          helm package $chart --version "$VERSION" --app-version "$VERSION" --destination artifacts/release
          scripts/publish.sh manifests artifacts/release
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: artifacts/release

  native:
    needs: packages
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    env:
      VERSION: ${{ needs.packages.outputs.version }}
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v6
      - name: Build the image
        run: |
          docker build --build-arg VERSION --target build -t kraftsharp-build .
          docker build --build-arg VERSION -t "kraftsharp:$VERSION" .
      - name: Write and read a record
        run: |
          docker run -d --name trial "kraftsharp:$VERSION"
          docker exec trial cub kafka-ready -b localhost:9092 1 60
          echo hello | docker exec -i trial kraftsharp produce trial -b localhost:9092
          docker exec trial kraftsharp consume trial --from-beginning --until-end -b localhost:9092 | grep hello
          docker rm -fv trial
      - name: Package the image, its binary and the .deb
        run: |
          mkdir -p artifacts/release && cd artifacts/release
          docker save "kraftsharp:$VERSION" | gzip >"kraftsharp-$VERSION-image-$ARCHITECTURE.tar.gz"
          for kind in archive deb; do
            docker run --rm kraftsharp-build bash -ec "scripts/publish.sh $kind --from artifacts/native >&2; tar -cC artifacts/$kind ." | tar -x
          done
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.architecture }}
          path: artifacts/release

  publish:
    needs: [packages, native]
    if: vars.RELEASE_IMAGE || vars.RELEASE_NUGET || vars.RELEASE_GITHUB == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
      id-token: write # for trusted publishing
    env:
      VERSION: ${{ needs.packages.outputs.version }}
    defaults:
      run:
        shell: bash
        working-directory: artifacts/release
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # with the tags of all releases
          persist-credentials: false
      - uses: ./.github/actions/sdk
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
          path: artifacts/release
      # This job chooses them, because it can be run again after a later release.
      - name: Choose the tags that this release may move
        run: |
          tags=$(../../scripts/publish.sh tags | xargs)
          echo "TAGS=$tags" >>"$GITHUB_ENV"
      # The login comes first, so that a wrong policy stops the job before it has published anything. The key lasts an hour.
      - name: Log in to NuGet by trusted publishing
        id: nuget
        if: vars.RELEASE_NUGET && vars.NUGET_USER
        uses: NuGet/login@v1
        with:
          user: ${{ vars.NUGET_USER }}
      - name: Push the image and the chart
        if: vars.RELEASE_IMAGE
        env:
          CHARTS: ${{ vars.RELEASE_CHARTS }}
          LOGIN: ${{ vars.REGISTRY_USER || github.actor }}
          # The token of the run goes only to GitHub's own registry.
          PASSWORD: ${{ startsWith(vars.RELEASE_IMAGE, 'ghcr.io/') && github.token || secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${IMAGE%%/*}" --username "$LOGIN" --password-stdin <<<"$PASSWORD"
          for architecture in amd64 arm64; do
            docker load -i "kraftsharp-$VERSION-image-$architecture.tar.gz"
            docker tag "kraftsharp:$VERSION" "$IMAGE:$VERSION-$architecture"
            docker push "$IMAGE:$VERSION-$architecture"
          done
          read -ra tags <<<"$TAGS"
          docker buildx imagetools create "${tags[@]/#/--tag=$IMAGE:}" "$IMAGE:$VERSION"-{amd64,arm64}
          [ -z "$CHARTS" ] || helm push "kraftsharp-$VERSION.tgz" "$CHARTS"
      - name: Push the NuGet packages
        if: vars.RELEASE_NUGET
        env:
          SOURCE: ${{ vars.RELEASE_NUGET }}
          # A source without trusted publishing needs a stored key.
          KEY: ${{ steps.nuget.outputs.NUGET_API_KEY || secrets.NUGET_API_KEY }}
        run: dotnet nuget push '*.nupkg' --source "$SOURCE" --api-key "$KEY" --skip-duplicate
      - name: Create the release
        if: vars.RELEASE_GITHUB == 'true'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum ./*.* >SHA256SUMS
          latest=false
          [[ $TAGS != *latest ]] || latest=true
          gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --title "KRaftSharp $VERSION" \
            --latest="$latest" --notes "See $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md"
