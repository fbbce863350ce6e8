# shellcheck shell=bash source=scripts/check/install/steps.sh
source "$(dirname "$0")/steps.sh"

dotnet test Shop.Tests --no-build >test.log
grep -qE 'Failed: +0, Passed: +[1-9]' test.log
passed "the web service builds from the packages, and its tests pass"

dotnet test Testing --no-build >test.log
grep -qE 'Failed: +0, Passed: +[1-9]' test.log
passed "the billing service builds from the packages, and its tests and its sweep pass"
