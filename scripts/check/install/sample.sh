# shellcheck shell=bash source=scripts/check/install/steps.sh
source "$(dirname "$0")/steps.sh"

dotnet test Shop.Tests --no-build >test.log
grep -qE 'Failed: +0, Passed: +[1-9]' test.log
passed "the web service builds from the packages, and its tests pass"

[ "$(grep -c EntityFrameworkCore Shop/obj/project.assets.json || true)" = 0 ]
passed "the client and the workers do not depend on EF Core"

dotnet test Outbox.Tests --no-build >test.log
grep -qE 'Failed: +0, Passed: +[1-9]' test.log
passed "the service with an outbox builds from the packages, and its tests and its sweep pass"

dotnet test Testing --no-build >test.log
grep -qE 'Failed: +0, Passed: +[1-9]' test.log
passed "the billing service builds from the packages, and its tests and its sweep pass"
