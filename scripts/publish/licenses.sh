#!/usr/bin/env bash
# publish.sh licenses [ASSETS]: prints the licenses of the packages in the program, and fails if one has no text.
# ASSETS is the project.assets.json of a restore (default: that of the last build of src/Cli). It needs no network.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/package.sh
source "$root/scripts/lib/package.sh"

[[ ${1:-} != -* ]] || no_options "$@"
assets=${1:-$root/src/Cli/obj/project.assets.json} known=$root/packaging/licenses
require_jq
[ -f "$assets" ] || fail "$assets is missing: run 'dotnet restore src/Cli' first"
texts=() missing=()
declare -A numbers=()

# folder_of NAME VERSION: prints the folder into which NuGet has unpacked a package.
folder_of() {
  local cache
  while read -r cache; do
    if [ -d "$cache/${1,,}/$2" ]; then echo "$cache/${1,,}/$2"; return; fi
  done <<<"$caches"
  fail "the package $1 $2 is not restored"
}

# field ELEMENT: prints the text of an element of the package's manifest. The pattern may have attributes.
field() {
  tr -d '\r\n' <"$manifest" | sed -n "s|.*<$1>\([^<]*\)<.*|\1|p" | sed 's/&lt;/</g; s/&gt;/>/g; s/&amp;/\&/g'
}

# refer FILE: adds the number of a text to references. Many packages have the same text, which is printed once.
refer() {
  local digest
  digest=$(sha256sum <"$1")
  if [ -z "${numbers[$digest]:-}" ]; then
    texts+=("$1")
    numbers[$digest]=${#texts[@]}
  fi
  references+=" [${numbers[$digest]}]"
}

# describe NAME VERSION
describe() {
  local folder manifest license stated attribution holder text file references=''
  folder=$(folder_of "$1" "$2")
  manifest=$folder/${1,,}.nuspec
  IFS='|' read -r _ stated attribution <<<"$(awk -F'|' -v name="$1" '$1 == name' "$known/packages.txt")"
  license=$(field 'license type="expression"')
  license=${license:-$stated}
  file=$(field 'license type="file"')
  text=$folder/${file//\\//}
  [ -f "$text" ] || text=$(find "$folder" -maxdepth 1 -type f -iname 'licen[sc]e*' | sort | head -1)
  [ -s "$text" ] || text=$known/$license.txt
  [ -s "$text" ] || [ "$license" != Apache-2.0 ] || text=$root/LICENSE
  if [ ! -s "$text" ]; then missing+=("$1 $2 (${license:-no license stated})"); return; fi
  refer "$text"
  while read -r file; do refer "$file"; done < <(find "$folder" -maxdepth 2 -type f -iname '*notice*' | sort)
  holder=$(field copyright)
  printf '\n%s %s\n  %s\n' "$1" "$2" "${holder:-Copyright $(field authors)}"
  [ -z "$attribution" ] || echo "  $attribution"
  echo "  ${license:-Its own license}, see$references"
}

caches=$(jq -r '.packageFolders | keys[]' "$assets")
packages=$(shipped_packages "$assets"; runtime_packs "$assets")
cat <<'TEXT'
KRaftSharp contains the following software of others. The numbers in brackets
refer to the licenses and notices after this list.
TEXT
while read -r name version; do describe "$name" "$version"; done <<<"$packages"
[ ${#missing[@]} -eq 0 ] ||
  fail "these packages have no license text: ${missing[*]}. Add it to packaging/licenses, as packaging/README.md says"
for index in "${!texts[@]}"; do
  printf '\n\n======== [%d] ========\n\n' $((index + 1))
  sed '1s/^\xEF\xBB\xBF//; s/\r$//' "${texts[index]}"
done
