#!/usr/bin/env bash
# Installs and uses what we ship, outside the checkout: check.sh install [OPTIONS] [PART...]. The default is all parts.
#   tool         dotnet tool install, and dnx
#   guides       the commands of the guides that test.sh does not run, with the packages
#   sample       samples/Shop, samples/Outbox and their tests, with the packages
#   aspire       an AppHost with a Confluent.Kafka worker, run by Aspire.Hosting.Testing
#   image        the image, started as users, Compose, Testcontainers and Aspire start it (needs --docker)
#   kubernetes   the chart's procedures, under a client on the node ports from 30090 (needs --kubernetes, and helm)
#   deb          lintian, dpkg -i, systemd-analyze verify, an upgrade and a purge
# Options:
#   --docker CONTEXT       the context of a Docker engine on this machine; the current one is never used
#   --kubernetes CONTEXT   the context of a cluster that has the image; the check makes a namespace of its own
#   --image NAME:TAG       an image that the engine has (default: kraftsharp:latest, which --docker builds)
#   --old-image NAME:TAG   the image of the previous release, for the upgrades (default: the same image)
#   --no-build             uses the files in artifacts/, and the image as it is
# It needs kcat. The parts without an engine need root: their servers run in a private network namespace, and dpkg on
# a temporary overlay.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/package.sh
source "$root/scripts/lib/package.sh"

here=$root/scripts/check/install parts=() no_build='' image='' old_image=''
declare -A contexts=()
while [ $# -gt 0 ]; do
  case $1 in
    tool | guides | sample | aspire | image | kubernetes | deb) parts+=("$1") ;;
    --docker | --kubernetes) need_value "$@"; contexts[$1]=$2; shift ;;
    --image) need_value "$@"; image=$2; shift ;;
    --old-image) need_value "$@"; old_image=$2; shift ;;
    --no-build) no_build=1 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown part $1 (see --help)" ;;
  esac
  shift
done
asked=${parts[*]}
[ -n "$asked" ] || parts=(tool guides sample aspire deb)
for part in image kubernetes; do
  option=--${part/image/docker}
  if [ -n "$asked" ]; then
    [[ $asked != *$part* || -n ${contexts[$option]:-} ]] || fail "$part has no context: name one with $option CONTEXT"
  elif [ -n "${contexts[$option]:-}" ]; then
    parts+=("$part")
  else
    echo "left out: $part has no context; name one with $option CONTEXT"
  fi
done
[[ $(id -u) = 0 || ! ${parts[*]} =~ tool|guides|sample|aspire|deb ]] || fail "needs root, for namespaces"
if [ -z "$no_build" ]; then
  [[ ! ${parts[*]} =~ tool|guides|sample|aspire ]] || "$root/scripts/pack.sh" release
  [[ ! ${parts[*]} =~ image || -n $image ]] || docker --context "${contexts[--docker]}" build -t kraftsharp "$root"
  [[ ! ${parts[*]} =~ deb ]] || "$root/scripts/publish.sh" deb
fi

# doc_block PAGE LANGUAGE N|TEXT: prints the Nth code block of that language, or the first one that contains the text.
doc_block() {
  awk -v fence="\`\`\`$2" -v wanted="$3" '
    /^```/ {
      if (on && (wanted ~ /^[0-9]+$/ ? ++count == wanted : index(block, wanted))) { found = 1; exit }
      on = $0 == fence; block = ""; next
    }
    { block = block $0 "\n" }
    END { if (found) printf "%s", block; else exit 1 }' "$root/$1" || fail "$1 has no $2 block '$3'"
}
export -f doc_block

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
for part in "${parts[@]}"; do
  mkdir "$work/$part"
  cd "$work/$part"
  # These steps need the network, or the checkout.
  case $part in
    tool)
      for package in kraftsharp KRaftSharp.Aspire.Hosting; do
        grep -q THIRD-PARTY-NOTICES.txt "$(newest "$artifacts/packages/$package".[0-9]*.nupkg)" ||
          fail "the package $package lacks the licenses: build it with 'scripts/pack.sh release'"
      done ;;
    guides)
      dotnet tool install --tool-path bin kraftsharp --source "$artifacts/packages" >install.log
      page=docs/start/first-program.md
      for block in 1 2 3; do doc_block $page sh $block; done |
        sed "/pack.sh/d; s#~/kraftsharp-packages#'$artifacts/packages'#; s#~/##g" >projects
      retrying "projects" bash -ec 'rm -rf shop; source projects'
      doc_block $page csharp 1 >shop/App/Program.cs
      doc_block $page csharp 2 >shop/Tests/UnitTest1.cs
      retrying "build" dotnet build shop/App
      dotnet test shop/Tests >test.log || { cat test.log; fail "the test of $page failed"; } ;;
    sample)
      tar -C "$root/samples" --exclude=bin --exclude=obj -c Shop Shop.Tests Outbox Outbox.Tests Testing | tar -x
      for project in Shop.Tests Outbox.Tests Testing; do
        retrying "build" dotnet build $project "-p:RestoreAdditionalProjectSources=$artifacts/packages"
      done ;;
    aspire)
      cp -R "$here"/{AppHost,Driver,Worker} .
      retrying "build" dotnet build Driver "-p:RestoreAdditionalProjectSources=$artifacts/packages" ;;
    image | kubernetes)
      image=${image:-kraftsharp:latest} PATH=$PATH:$artifacts/helm/bin
      (run_tests Interop "$part" "${contexts[--${part/image/docker}]}" "$image" "${old_image:-$image}") || fail "$part failed"
      continue ;;
  esac
  # All processes and mounts of a part end with its namespaces.
  unshare --net --mount-proc --pid --kill-child bash "$here/$part.sh" ||
    { tail -n 15 ./*.log >&2 || true; fail "$part failed"; }
done
