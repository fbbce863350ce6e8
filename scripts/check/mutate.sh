#!/usr/bin/env bash
# Applies each patch in tests/Property/Mutations and runs the property that must catch it.
#   check.sh mutate [--only NAME,...] [--section TEXT] [--list] [--report] [--seeds N]
# --list lists the mutations; --report prints the last results again. The last line is "N of M caught". The exit code is
# non-zero unless all are caught. Works in a copy of the tree ($MUTATE_DIR; default: a directory under $TMPDIR).
# With --guards as its first option, it removes random checks instead: see check.sh mutate --guards --help.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

[ "${1:-}" != --guards ] || exec bash "$root/scripts/check/mutate/guards.sh" "${@:2}"

only='' section='' seeds=60 mode=run limit_seconds=240
while [ $# -gt 0 ]; do
  case $1 in
    --only) only=${2:-}; [ -n "$only" ] || fail "--only needs names"; shift 2 ;;
    --section) section=${2:-}; [ -n "$section" ] || fail "--section needs a value"; shift 2 ;;
    --seeds) seeds=${2:-}; [[ $seeds =~ ^[0-9]+$ ]] || fail "--seeds needs a number"; shift 2 ;;
    --list) mode=list; shift ;;
    --report) mode=report; shift ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (known: --only --section --seeds --list --report --guards)" ;;
  esac
done

faults=$root/tests/Property/Mutations
work=${MUTATE_DIR:-${TMPDIR:-/tmp}/kraftsharp-mutate-$(id -u)}
results=$work/results.tsv
build=(-c Release --no-restore -v q --nologo -p:RunAnalyzers=false)

# header FILE KEY: prints a header value of a mutation.
header() { sed -n "s/^$2: //p" "$1"; }

selected() {
  local file name
  for file in "$faults"/*.patch; do
    name=$(basename "${file%.*}")
    [ -z "$only" ] || [[ ",$only," == *",$name,"* ]] || continue
    [ -z "$section" ] || [[ $(header "$file" Section) == *"$section"* ]] || continue
    echo "$file"
  done
}

# Prints the latest results of the selected mutations, and the totals.
report() {
  local file name count=0 caught=0 line
  echo '| fault | section | what is wrong | caught by | in |'
  echo '|---|---|---|---|---|'
  while read -r file; do
    name=$(basename "${file%.*}")
    line=$(awk -F'\t' -v name="$name" '$1 == name { found = $0 } END { print found }' "$results" 2>/dev/null)
    count=$((count + 1))
    if [ -n "$line" ] && [ "$(cut -f2 <<<"$line")" = caught ]; then
      caught=$((caught + 1))
    fi
    echo "| $name | $(header "$file" Section) | $(header "$file" Fault) |" \
      "$(cut -f3 <<<"${line:-$name	-	not run}") | $(cut -f4 <<<"${line:-$name	-	-	-}") |"
  done < <(selected | while read -r file; do printf '%s\t%s\n' "$(header "$file" Section)" "$file"; done |
    LC_ALL=C sort | cut -f2)
  echo "$caught of $count caught"
  [ "$caught" -eq "$count" ]
}

case $mode in
  list)
    selected | while read -r file; do
      printf '%-34s %-30s %s\n' "$(basename "${file%.*}")" "$(header "$file" Section)" "$(header "$file" Invariant)"
    done
    exit 0 ;;
  report) report; exit ;;
esac
[ -n "$(selected)" ] || fail "no such mutation (see --list)"
require_sdk

# Copy only changed files, so that builds stay incremental.
mkdir -p "$work"
exec 9>"$work/lock"
flock -n 9 || fail "another run uses $work"
cd "$root"
git ls-files -co --exclude-standard -z | sort -z | while IFS= read -r -d '' file; do
  [ ! -f "$file" ] || printf '%s\0' "$file"
done >"$work/files"
xargs -0 cp -pu --parents -t "$work" <"$work/files"
(cd "$work" && find src tests -type f -not -path '*/bin/*' -not -path '*/obj/*' -print0 | sort -z |
  comm -z -23 - files | xargs -0 -r rm -f)
cd "$work"
bins=(tests/Property/bin/Release/net11.0 tests/Unit/bin/Release/net11.0)
# A fingerprint of the sources (name, size, time), to skip the build when nothing changed.
sources=$(cd "$root" && grep -zvE '^(docs|scripts|tests/Property/Mutations)/' "$work/files" | xargs -0 stat -c '%n %s %Y' |
  sha256sum)
if [ "$sources" != "$(cat built 2>/dev/null)" ]; then
  echo "building" >&2
  rm -rf built pristine
  retrying "restore" dotnet restore tests/Property -v q || fail "the restore failed"
  retrying "restore" dotnet restore tests/Unit -v q || fail "the restore failed"
  for project in tests/Property tests/Unit; do
    dotnet build "$project" "${build[@]}" >"$work/build.log" 2>&1 || {
      tail -20 "$work/build.log" >&2
      fail "the build failed"
    }
  done
  for bin in "${bins[@]}"; do
    mkdir -p "pristine/$bin"
    cp "$bin"/KRaftSharp.*.dll "pristine/$bin/"
  done
  echo "$sources" >built
fi

# run_one "KIND TARGET[: PROPERTY]": true when exactly this check fails; sets by, within.
run_one() {
  local kind target property log=$work/run.log code=0 seed
  read -r kind target property <<<"$1"
  target=${target%:} by="not by $1"
  case $kind in
    sim)
      timeout "$limit_seconds" dotnet "${bins[0]}/KRaftSharp.Tests.Property.dll" --only "$target" --seed 1 \
        --runs "$seeds" --first --property "$property" >"$log" 2>&1 || code=$?
      [ "$code" -ne 124 ] || by="timed out after $limit_seconds s"
      seed=$(sed -n 's/^violated: [^ ]* \([0-9]*\) .*/\1/p' "$log")
      { [ "$code" -eq 1 ] && [ -n "$seed" ]; } || return 1
      within="seed $seed" ;;
    property | unit)
      timeout "$limit_seconds" dotnet "tests/${kind^}/bin/Release/net11.0/KRaftSharp.Tests.${kind^}.dll" \
        -reporter lines -method "*.$target*" >"$log" 2>&1 || code=$?
      [ "$code" -ne 124 ] || by="timed out after $limit_seconds s"
      { [ "$code" -eq 1 ] && grep -qE "^failed	.*\.${target}(\(|$)" "$log" && grep -qF "$property" "$log"; } || return 1
      within=$(sed -nE 's/.*Falsifiable, after ([0-9]+) tests?.*/case \1/p' "$log" | head -1)
      within=${within:--} ;;
    *) fail "unknown run '$kind'" ;;
  esac
  by=$1
}

# plant FILE: applies the patch to the copy and builds the affected project.
plant() {
  local project dll
  touched=$(sed -n 's,^+++ b/,,p' "$1")
  grep -vE '^(Section|Invariant|Fault|Run): ' "$1" | git apply --unidiff-zero --whitespace=nowarn -
  touch $touched
  project=$(cut -d/ -f1,2 <<<"${touched%%$'\n'*}")
  # Most of a run is spent here, so the compiler leaves out the checks of comments and nullability.
  dotnet build "$project" "${build[@]}" --no-dependencies -p:DebugType=none -p:GenerateDocumentationFile=false \
    -p:Nullable=annotations >"$work/build.log" 2>&1 || return 1
  dll=KRaftSharp.$(basename "$project").dll
  local bin
  for bin in "${bins[@]}"; do
    [ ! -f "$bin/$dll" ] || cp "$project/bin/Release/net11.0/$dll" "$bin/"
  done
}

uproot() {
  local file bin
  for file in ${touched:-}; do
    cp "$root/$file" "$file"
  done
  for bin in "${bins[@]}"; do
    cp "pristine/$bin"/*.dll "$bin/"
  done
}

trap uproot EXIT
# A mutation that removes a memory limit must not exhaust the machine.
export DOTNET_GCHeapHardLimit=0x80000000
export GIT_CEILING_DIRECTORIES=$work # git must not treat the copy as part of a repository
while read -r file; do
  name=$(basename "${file%.*}")
  started=$SECONDS touched='' verdict=missed by='nothing' within='-'
  if ! plant "$file"; then
    verdict=broken by="it does not build: $(grep -m1 -oE 'error [A-Z0-9]+: [^[]*' "$work/build.log" || true)"
  elif run_one "$(header "$file" Run)"; then
    verdict=caught
  fi
  uproot
  printf '%s\t%s\t%s\t%s\n' "$name" "$verdict" "$by" "$within" >>"$results"
  printf '%-34s %-7s %s, %s  (%s s)\n' "$name" "$verdict" "$by" "$within" $((SECONDS - started)) >&2
done < <(selected)
report
