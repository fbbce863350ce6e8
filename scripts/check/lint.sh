#!/usr/bin/env bash
# Checks the shell scripts with shellcheck, and the types in the console's JavaScript with tsc: check.sh lint
# It leaves out the files that scripts/check/unchecked.txt lists. scripts/lib/install-clients.sh installs both checkers.
# A missing checker is named and left out. With CI=true, it fails the run.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
if [ "${BASH_VERSINFO[0]}" -lt 4 ]; then echo "left out: the linters need bash 4 or later"; exit 0; fi
PATH=$PATH:$artifacts/shellcheck/bin:$artifacts/typescript/node_modules/.bin
list=scripts/check/unchecked.txt
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$root"

# files_in FOLDER...: prints all files except the outputs of builds.
files_in() {
  find "$@" \( -name bin -o -name obj -o -name node_modules -o -name .git -o -path ./artifacts -o -path ./data \) \
    -prune -o -type f -print | sed 's|^\./||' | LC_ALL=C sort
}
without_unchecked() { grep -vxFf "$list" || true; }

# Prints the files that end in .sh, and the programs whose first line names a shell.
shell_scripts() {
  local file pattern='^#!.*[/ ](ba)?sh( |$)'
  files_in . | while read -r file; do
    if [[ $file == *.sh ]] || { [ -x "$file" ] && head -1 "$file" | grep -qE "$pattern"; }; then echo "$file"; fi
  done
}

# can_run PROGRAM
can_run() {
  "$1" --version >/dev/null 2>&1 && return 0
  [ "${CI:-}" != true ] || fail "$1 is not installed: run scripts/lib/install-clients.sh"
  echo "left out: $1 is not installed"
  return 1
}

check_list() {
  local file code=0
  while read -r file; do
    [[ $file == '#'* || -f $file ]] || { echo "$list: remove the line $file, because that file is gone"; code=1; }
  done <"$list"
  return "$code"
}

check_scripts() {
  local files
  mapfile -t files < <(shell_scripts | without_unchecked)
  can_run shellcheck || return 0
  echo "shellcheck: ${#files[@]} files"
  [ ${#files[@]} -eq 0 ] || shellcheck --external-sources --format=gcc "${files[@]}"
}

# tsc also checks the files that a file imports. So it runs on a copy, in which the listed files opt out.
check_types() {
  local file files
  mapfile -t files < <(files_in src | grep -E '\.m?js$' | without_unchecked)
  can_run tsc || return 0
  echo "tsc: ${#files[@]} files"
  [ ${#files[@]} -gt 0 ] || return 0
  files_in src | grep -E '\.m?js$' | while read -r file; do
    mkdir -p "$work/${file%/*}"
    { if grep -qxF "$file" "$list"; then echo '// @ts-nocheck'; fi; cat "$file"; } >"$work/$file"
  done
  (cd "$work" && tsc --allowJs --checkJs --noEmit --strict --skipLibCheck --pretty false --target esnext \
    --module esnext --moduleResolution bundler --lib esnext,dom,dom.iterable,dom.asynciterable "${files[@]}")
}

code=0
check_list || code=1
check_scripts || code=1
check_types || code=1
exit "$code"
