#!/usr/bin/env bash
# publish.sh tags: prints the image tags of this commit's release, one in each line.
# They are its version X.Y.N, then X.Y unless that series has a later release, then latest unless any release is later.
# The releases are the Git tags vX.Y and vX.Y.N, so the clone needs all tags and the full history.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
cd "$root"
[ "$(git rev-parse --is-shallow-repository)" = false ] ||
  fail "this clone has only some of the commits: run 'git fetch --unshallow --tags' first"
find_version
releases=$version
for tag in $(git tag --list 'v*'); do
  if [[ $tag =~ ^v([0-9]+\.[0-9]+)(\.[0-9]+)?$ ]]; then
    releases+=$'\n'${BASH_REMATCH[1]}.$(git rev-list --count "refs/tags/$tag")
  fi
done

# is_last PREFIX: true if no release that begins with the prefix is later than this one.
is_last() { [ "$(grep "^${1//./\\.}" <<<"$releases" | sort -V | tail -1)" = "$version" ]; }

echo "$version"
if is_last "${version%.*}."; then echo "${version%.*}"; fi
if is_last ''; then echo latest; fi
