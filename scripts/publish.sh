#!/usr/bin/env bash
# Builds the native binary artifacts/native/kraftsharp for this machine (or: scripts/publish.sh --rid linux-arm64).
# With KRAFTSHARP_SYMBOLS=true, it keeps the names of its functions for profilers, and is four times as large.
# publish.sh COMMAND makes a package. Each command has a --help.
#   image       a container image that replaces apache/kafka, in artifacts/image
#   deb         a Debian package with a systemd unit, in artifacts/deb
#   archive     the binary in a .tar.gz, in artifacts/archive
#   licenses    the licenses of the packages in the binary, which those three carry with a bill of materials
#   tags        the image tags that the release of this commit may set
#   manifests   the files in packaging/kubernetes, from the Helm chart
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

case ${1:-} in
  order) echo "publish.sh order is no longer needed: the binary is built without a method order"; exit 0 ;;
  [!-]*) dispatch publish "$@" ;;
esac
rid=
while [ $# -gt 0 ]; do
  case $1 in
    --rid) rid=${2:-}; [ -n "$rid" ] || fail "--rid needs a value"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (known: --rid RID)" ;;
  esac
done
require_sdk
command -v clang >/dev/null 2>&1 || command -v gcc >/dev/null 2>&1 ||
  fail "a C linker is missing: install clang or gcc, and zlib's headers"

linker=clang
command -v clang >/dev/null 2>&1 || linker=gcc
rid_option=(--use-current-runtime)
[ -n "$rid" ] && rid_option=(-r "$rid")
strips=true
[ "${KRAFTSHARP_SYMBOLS:-}" != true ] || strips=false

# Use separate intermediate files, because the native build restores other packages.
rm -rf "$artifacts/native.new"
mkdir -p "$artifacts/native.new"
source_list >"$artifacts/native.new/.sources"
find_version
echo "$version $rid" >"$artifacts/native.new/.version"
cd "$root"
# With the collector's defaults, the compiler spends a quarter of its CPU time on collections. The size is 256 MiB.
export DOTNET_gcConcurrent=0 DOTNET_GCDynamicAdaptationMode=0 DOTNET_GCgen0size=10000000
# The binary ships without debug data, and the normal build has checked comments and nullability.
DOTNET_TieredPGO=0 retrying "publish" dotnet publish src/Cli/KRaftSharp.Cli.csproj -c Release "${rid_option[@]}" \
  --artifacts-path "$artifacts/aot" -p:RunAnalyzers=false "-p:Version=$version" \
  -p:DebugType=none -p:GenerateDocumentationFile=false -p:Nullable=annotations \
  -p:Native=true "-p:StripSymbols=$strips" "-p:CppCompilerAndLinker=$linker" -o "$artifacts/native.new" ||
  fail "the native build failed"
[ -x "$artifacts/native.new/kraftsharp" ] || fail "the native build made no binary"
rm -f "$artifacts/native.new"/*.dbg "$artifacts/native.new"/*.pdb "$artifacts/native.new"/*.xml
replace_directory "$artifacts/native.new" "$artifacts/native"
echo "$artifacts/native/kraftsharp $(($(wc -c <"$artifacts/native/kraftsharp") / 1024)) KiB"
