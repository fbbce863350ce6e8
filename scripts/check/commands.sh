#!/usr/bin/env bash
# Compares our commands with Kafka's names with all recordings of Kafka's tools; test.sh skips the slow scenarios.
#   check.sh commands
# Each difference is printed, and the exit code is non-zero.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
build_project tests/Integration
cd "$root"
KRAFTSHARP_COMMANDS=all exec dotnet test tests/Integration/bin/Release/net11.0/KRaftSharp.Tests.Integration.dll \
  --nologo --filter 'FullyQualifiedName~KafkaCommands'
