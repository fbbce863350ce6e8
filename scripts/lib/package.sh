# shellcheck shell=bash
# Shared functions of the archive, the image and the Debian package. Source it after common.sh.

# prepare_package ARGUMENTS...: sets program (the folder to package), work (a temporary folder) and the versions.
prepare_package() {
  program=''
  while [ $# -gt 0 ]; do
    case $1 in
      --from) need_value "$@"; program=$2; shift 2 ;;
      -h | --help) usage; exit 0 ;;
      *) fail "unknown option $1 (known: --from FOLDER)" ;;
    esac
  done
  command -v dpkg-deb >/dev/null 2>&1 || fail "dpkg-deb is missing: run this on Debian or Ubuntu"
  require_sdk
  require_jq
  umask 022
  find_version
  if [ -z "$program" ]; then
    program=$artifacts/native
    if ! is_current "$program/.sources" || ! grep -qsxF "$version " "$program/.version"; then
      echo "building the native binary, which takes a few minutes" >&2
      "$root/scripts/publish.sh" >&2
    fi
  fi
  [ -x "$program/kraftsharp" ] || fail "--from: $program has no program named kraftsharp"
  architecture=$(dpkg --print-architecture)
  export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct 2>/dev/null || date +%s)}
  mkdir -p "$artifacts"
  work=$(mktemp -d "$(cd "$artifacts" && pwd)/package.XXXXXX")
  trap 'rm -rf "$work"' EXIT
}

require_jq() { command -v jq >/dev/null 2>&1 || fail "jq is missing: install it, for example with 'apt install jq'"; }

# shipped_packages ASSETS: prints the name and version of each package that adds files to the program.
shipped_packages() {
  jq -r '[.targets[] | to_entries[] | select(.value.type == "package")
    | select(.value | .runtime + .native + .runtimeTargets // {} | keys | any(endswith("/_._") | not))
    | .key | sub("/"; " ")] | unique[]' "$1"
}

# runtime_packs ASSETS: the same for .NET and ASP.NET Core, if the restore was for a program that contains them.
runtime_packs() {
  jq -r '.project.frameworks[].downloadDependencies[]? | select(.name | contains(".App.Runtime."))
    | "\(.name) \(.version | ltrimstr("[") | split(",")[0])"' "$1"
}

# add_components BOM TYPE: adds the lines "NAME VERSION PURL [LICENSE]" of the input to a bill of materials.
# shellcheck disable=SC2016 # the variables are jq's
add_components() {
  jq --arg type "$2" --rawfile lines /dev/stdin '
    [$lines | split("\n")[] | select(. != "") | split(" ")
      | {type: $type, "bom-ref": .[2], name: .[0], version: .[1], purl: .[2], scope: "required"}
        + if .[3] then {licenses: [{license: {id: .[3]}}]} else {} end] as $added
    | .metadata.component."bom-ref" as $program
    | .components += $added
    | (.dependencies[] | select(.ref == $program) | .dependsOn) += [$added[].purl]' "$1" >"$work/bom.json"
  install -m 644 "$work/bom.json" "$1"
}

# install_notices FOLDER: installs the licenses and the bill of materials. Both come from a restore of these sources.
install_notices() {
  local kind=-p:Native=true project=$root/src/Cli/KRaftSharp.Cli.csproj
  local assets=$work/restore/obj/KRaftSharp.Cli/project.assets.json
  [ ! -f "$program/kraftsharp.dll" ] || kind=-p:SelfContained=true
  install -D -m 644 -t "$1" "$root/packaging/copyright" "$root/LICENSE" "$root/NOTICE"
  retrying "restore" dotnet restore "$project" --artifacts-path "$work/restore" --use-current-runtime "$kind" ||
    fail "the restore for the list of packages failed"
  "$root/scripts/publish/licenses.sh" "$assets" >"$1/THIRD-PARTY-NOTICES.txt"
  retrying "CycloneDX" dotnet tool exec CycloneDX@6.3.1 --yes -- "$project" --disable-package-restore \
    --base-intermediate-output-path "$work/restore" --output "$work" --filename packages.json --output-format Json \
    --spec-version 1.6 --include-license-text --no-serial-number --set-name kraftsharp --set-version "$package_version" ||
    fail "CycloneDX could not make the bill of materials"
  # The same commit gives the same file. The tool does not list the runtime, which is no dependency to NuGet.
  jq '.metadata.timestamp = (env.SOURCE_DATE_EPOCH | tonumber | todate)' "$work/packages.json" >"$1/kraftsharp.cdx.json"
  runtime_packs "$assets" | awk '{ print $1, $2, "pkg:nuget/" $1 "@" $2, "MIT" }' |
    add_components "$1/kraftsharp.cdx.json" framework
}

# install_program TREE: installs /usr/bin/kraftsharp and its notices.
install_program() {
  local folder=$1/usr/lib/kraftsharp dotnet framework
  mkdir -p "$folder" "$1/usr/bin"
  install_notices "$1/usr/share/doc/kraftsharp"
  if [ ! -f "$program/kraftsharp.dll" ]; then
    install "$program/kraftsharp" "$1/usr/bin"
    return
  fi
  # A program with hostfxr in its folder also looks for the runtime there.
  dotnet=$(dirname "$(readlink -f "$(command -v dotnet)")")
  cp "$program"/*.{dll,json} "$(newest "$dotnet"/host/fxr/*)/libhostfxr.so" "$folder"
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    mkdir -p "$folder/shared/$framework"
    cp -RL "$(newest "$dotnet/shared/$framework"/*)" "$folder/shared/$framework"
  done
  chmod -R a-x,u=rwX,go=rX "$folder"
  install "$program/kraftsharp" "$folder"
  ln -s ../lib/kraftsharp/kraftsharp "$1/usr/bin/kraftsharp"
}

newest() { printf '%s\n' "$@" | sort -V | tail -1; }

# install_kafka_commands FOLDER SUFFIX: these are scripts, because people also run them as 'sh kafka-topics.sh'.
install_kafka_commands() {
  local name
  mkdir -p "$1"
  while read -r name; do
    printf '#!/bin/sh\nexec /usr/bin/kraftsharp %s "$@"\n' "$name" >"$1/$name$2"
    chmod 755 "$1/$name$2"
  done <"$root/src/Cli/KafkaCommands/names.txt"
}
