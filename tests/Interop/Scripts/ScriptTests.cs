using System.Text.Json.Nodes;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Scripts;

/// <summary>Runs the scripts and build files in a temporary copy of the repository.</summary>
[Trait("Category", "Long")]
public sealed class ScriptTests : IDisposable
{
    private const string Setup = """
        mkdir -p "$1/repo/src/Cli" "$1/bin"
        cp -R scripts Directory.* global.json BannedSymbols.txt .editorconfig .gitignore "$1/repo"
        origin=$PWD
        cd "$1/repo"
        unset ${!KRAFTSHARP_@} ${!GIT_@}
        commit() { git add -A; git -c user.name=t -c user.email=t@t -c commit.gpgsign=false commit -qm t; }

        """;

    // Replaces the SDK by a script that records its calls, and whose "assembly" is the source file.
    // The runner prints its results, and writes to descriptor 3 what a test would print.
    private const string FakeSdk = """
        cat >../bin/dotnet <<'SDK'
        #!/usr/bin/env bash
        echo "$*" >>"${0%/*}/calls"
        out=src/Cli/bin/Release/net11.0
        case $1 in
          build)
            [ ! -f ../killed ] || exit 0
            mkdir -p $out; cp src/code $out/kraftsharp.dll; touch $out/a.json; echo "  ${2##*/} -> $PWD/$2/bin/a"
            [[ $2 != *.slnf ]] || printf '  A -> /%s/bin/a\n' Unit Property Integration Interop ;;
          publish) mkdir "$4"; touch "$4/precompile.dll"; sed 's/^/fast /' "$4"/../tool/*.dll >"$4/kraftsharp.dll" ;;
          pack) cp "$2" "${0%/*}/filter" ;;
          tests/*.dll)
            [[ $* != *-list* ]] || exec echo KRaftSharp.Slow
            . "${0%/*}/runner" 3>&1 >>"$KRAFTSHARP_TEST_RESULTS" ;;
          *.dll) cat "$1" ;;
        esac
        SDK
        chmod +x ../bin/dotnet
        printf '%s\n' "printf 'passed\t1\tA\n1 passed, 0 failed, 0 skipped\n'" >../bin/runner
        echo one >src/code
        export PATH=$1/bin:$PATH KRAFTSHARP_PRECOMPILE=off

        """;

    // A runner that notes its project and its seed, and has two attachments.
    private const string SeedRunner = """
        mkdir -p tests/{Unit,Property,Integration,Interop}
        echo FailoverOfOthers | tee tests/Unit/A.cs >tests/Property/A.cs
        cat >>../bin/runner <<'RUNNER'
        echo "$(cut -d/ -f2 <<<"$1") ${KRAFTSHARP_SEED:-fixed}" >>../seeds
        printf 'attachment\tsummary\tsummary\nattachment\tstory\tstory\n'
        RUNNER

        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-scripts-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Pack_AfterEachChange_GivesANewVersion() => Assert.Matches(
        @"^1\.0\.1\n1\.0\.1\.\d+\n1\.0\.2\n$", await RunAsync(FakeSdk + """
            git init -q; commit; scripts/pack.sh >&2
            echo two >src/code; scripts/pack.sh >&2
            commit; scripts/pack.sh >&2
            sed -n 's/.*PackageVersion=//p' ../bin/calls | uniq
            """));

    [Theory]
    [InlineData("client", "Client Client.Hosting Protocol Protocol.Generator Schemas")]
    [InlineData("", "Cli Client Client.Hosting Protocol Protocol.Generator Schemas Testing")]
    public async Task Pack_AllOrTheClient_RunsOneBuildOfThoseProjects(string part, string projects) => Assert.Equal(
        $"{projects}\n1\n", await RunAsync(FakeSdk + $$"""
            for name in Cli Client{,.Hosting} Protocol{,.Generator} Schemas Testing; do
              mkdir -p src/$name; touch src/$name/A.csproj
            done
            scripts/pack.sh {{part}} ../out >&2
            grep -oE 'src/[^/]+' ../bin/filter | cut -d/ -f2 | LC_ALL=C sort | paste -sd' '
            grep -c "^pack .* -o $1/out " ../bin/calls
            """));

    [Theory]
    [InlineData("Log", "src/PACKAGE.md")]
    [InlineData("Quorum", "src/PACKAGE.md")]
    [InlineData("Broker", "src/PACKAGE.md")]
    [InlineData("Client", "Client/README.md")]
    public async Task Pack_ProjectWithAReadme_TakesItUnlessItIsAGuideToTheCode(string project, string page) =>
        Assert.EndsWith(
            page + "\n",
            await RunAsync($"dotnet msbuild \"$origin/src/{project}\" -getProperty:PackageReadmeSource"),
            StringComparison.Ordinal);

    // The SDK of a Linux distribution has packages with other hashes than those in the lock file.
    [Theory]
    [InlineData("", "^restored\n$")]
    [InlineData("-r linux-x64", "^restored\n$")]
    [InlineData("-p:UseLockFile=true -p:RestoreLockedMode=true", "^NU1403\n$")]
    public async Task Restore_PackagesDifferFromTheLockFile_FailsOnlyOurOwnCheck(string options, string expected) =>
        Assert.Matches(expected, await RunAsync($$"""
            cp "$origin"/src/Directory.* src
            (cd "$origin" && tar -c src/*/*.csproj) | tar -x
            sed 's/"contentHash": "..../"contentHash": "AAAA/' "$origin"/src/Cli/packages.lock.json \
              >src/Cli/packages.lock.json
            git init -q; commit
            CI=true dotnet restore src/Cli {{options}} -p:RunAnalyzers=false -p:NuGetAudit=false \
              --disable-build-servers >../log && echo restored || grep -om1 'NU[0-9]*' ../log
            git status --porcelain
            """));

    // Windows does not rename a folder from which a program runs.
    [Fact]
    public async Task Tool_OldBuildCannotBeReplaced_FailsAndDoesNotRunIt() => Assert.Matches(
        "(?s)^one\n.*cannot replace [^\n]*cluster.sh down[^\n]*\nexit 1\n$", await RunAsync(FakeSdk + """
            scripts/kraftsharp 2>/dev/null
            printf '#!/bin/sh\ncase $1 in */tool) exit 1 ;; esac\nexec /bin/mv "$@"\n' >../bin/mv; chmod +x ../bin/mv
            echo two >src/code; touch src/new
            scripts/kraftsharp 2>&1 || echo "exit $?"
            """));

    [Theory]
    [InlineData(":", true)]
    [InlineData("git worktree add -q ../tree; cd ../tree", true)]
    [InlineData("git worktree add -q ../modules; cd ../modules", true)]
    [InlineData("git init -q --separate-git-dir ../elsewhere", true)]
    [InlineData("submodule; git worktree add -q ../../tree; cd ../../tree", true)]
    [InlineData("submodule", false)]
    [InlineData("rm -rf .git", false)]
    [InlineData("options=-p:IsGuest=true", false)]
    public async Task Checks_InEachKindOfCheckout_AreOffOnlyForAGuest(string checkout, bool areOn)
    {
        string output = await RunAsync($$"""
            submodule() {
              git init -q ../app; cd ../app; git -c protocol.file.allow=always submodule add -q ../repo lib; cd lib
            }
            echo '<Project Sdk="Microsoft.NET.Sdk" />' >src/Cli/A.csproj
            git init -q; commit; {{checkout}}
            dotnet msbuild src/Cli $options -getProperty:RunAnalyzers,TreatWarningsAsErrors
            """);

        JsonNode properties = JsonNode.Parse(output)!["Properties"]!;
        Assert.Equal(areOn, $"{properties["RunAnalyzers"]}" != "false");
        Assert.NotEqual("true", $"{properties["TreatWarningsAsErrors"]}");
    }

    [Theory]
    [InlineData("CI=true", "CS1030", "built")]
    [InlineData("KRAFTSHARP_STRICT=true", "error CS1030", "failed")]
    [Trait("Category", "Slow")]
    public async Task Build_OfACloneWithAWarning_FailsOnlyIfStrict(string variable, string line, string end) =>
        Assert.Matches($"(?s){line}.*\n{end}\n$", await RunAsync($$"""
            echo '<Project Sdk="Microsoft.NET.Sdk" />' >src/Cli/A.csproj
            echo '#warning of a newer SDK' >src/Cli/A.cs
            git init -q
            {{variable}} dotnet build src/Cli -p:NuGetAudit=false --disable-build-servers && echo built || echo failed
            """));

    [Fact]
    public async Task Scripts_InAWorktree_BuildThereAndCountTheCommits() => Assert.Equal(
        "two\n1.0.2\n", await RunAsync(FakeSdk + """
            touch src/Cli/A.csproj; git init -q; commit
            git worktree add -q ../tree; cd ../tree; echo two >src/code; commit
            scripts/kraftsharp; scripts/pack.sh >&2
            sed -n 's/.*PackageVersion=//p' ../bin/calls
            """));

    [Theory]
    [InlineData("true", "(?s)kafkajs@.* is not installed.*could not be installed\nexit 1\n$")]
    [InlineData("", "(?s)left out: kafkajs@.*\n1 passed, 0 failed, 0 skipped\nexit 0\n$")]
    public async Task Test_NothingCanBeInstalled_FailsOnlyInCi(string ci, string expected) => Assert.Matches(
        expected, await RunAsync(FakeSdk + $$"""
            for name in apt-get sudo npm micromamba; do printf '#!/bin/sh\nexit 1\n' >../bin/$name; done
            chmod +x ../bin/*
            mkdir -p tests/{Unit,Property,Integration,Interop}; echo Wanted >tests/Interop/A.cs
            CI={{ci}} scripts/test.sh --filter Wanted 2>&1 && echo exit 0 || echo exit $?
            """));

    [Theory]
    [InlineData("none", "2 passed, 0 failed, 2 skipped\nexit 0\n")]
    [InlineData("", "ran \nexit 1\n")]
    [InlineData("--rest", "ran --rest\nexit 1\n")]
    public async Task Ci_BothTiers_DecideTheResult(string failing, string end) =>
        Assert.EndsWith(end, await RunAsync(FakeSdk + $$"""
            cp -R "$origin/.ci" .
            cat >scripts/test.sh <<'TESTS'
            mkdir -p artifacts/tests; echo "ran $*"
            printf 'passed\t1\tA%s\nskipped\twhy\tB%s\n' "$*" "$*" >artifacts/tests/A.log
            [ "$*" != '{{failing}}' ]
            TESTS
            echo : >scripts/lib/install-clients.sh
            bash .ci/run && echo exit 0 || echo exit $?
            """), StringComparison.Ordinal);

    [Fact]
    public async Task Ci_AtItsEnd_ListsTheStepsAndTheTwentySlowestClassesOfBothTiers() => Assert.Matches(
        @"default tier\n +7 s +tests/Unit\n.*second tier.*\n +7 s +tests/Unit\.Rest\n(.*\n){2}"
        + @" +60 s  A\.C30\n(.*\n){18} +22 s  A\.C11\n60 passed, 0 failed, 0 skipped\n$",
        await RunAsync(FakeSdk + """
            cp -R "$origin/.ci" .
            cat >scripts/test.sh <<'TESTS'
            mkdir -p artifacts/tests; echo "10:00:00  tests/Unit${1:+.Rest}, 7 s: 30 passed"
            for n in $(seq 30); do printf 'passed\t%s.2\tA.C%s.Run(x: 1.5)\n' $n $n; done >artifacts/tests/A.log
            TESTS
            echo : >scripts/lib/install-clients.sh
            bash .ci/run
            """));

    [Fact]
    public async Task Test_WithoutOptions_BuildsOnceInstallsNothingAndCountsTheRest() => Assert.Matches(
        "\nleft to --all: 4 tests.*\n4 passed, 0 failed, 0 skipped\nbuild tests/Tests.slnf .*Analyzers=false.*\n$",
        await RunAsync(FakeSdk + """
            mkdir -p tests/{Unit,Property,Integration,Interop}; cp "$origin/tests/Tests.slnf" tests
            rm scripts/lib/install-clients.sh
            scripts/test.sh
            grep -E '^(build|publish|format)' ../bin/calls
            """));

    [Theory]
    [InlineData("--quick", "Unit -trait- Category=Slow\nProperty -trait- Category=Slow\n")]
    [InlineData("--filter OneTests.run", "Property -method *OneTests.run*\n")]
    [InlineData("--filter 'OneTests.Run(text: \"a b\")'", "Property -method *OneTests.Run*\n")]
    [InlineData("--long --filter Run", "Property -method *Run* -trait Category=Slow\n")]
    [InlineData("--long --filter Linked", "Integration -method *Linked* -trait Category=Long\n")]
    [InlineData(
        "--rest --filter Run",
        "Property -method *Run* -trait Category=Slow -trait- Category=Smoke -trait- Category=Long\n")]
    [InlineData("--filter LinkedTests", "Integration -method *LinkedTests*\n")]
    public async Task Test_WithAnOption_RunsOnlyTheProjectsThatCanMatch(string option, string runs) => Assert.Equal(
        runs, await RunAsync(FakeSdk + $$"""
            mkdir -p tests/{Unit,Property,Integration,Interop}
            echo OneTests >tests/Unit/A.cs; echo OneTests Run >tests/Property/A.cs
            echo LinkedTests >B.cs; echo '<Compile Include="../../*.cs" />' >tests/Integration/A.csproj
            scripts/test.sh {{option}} >&2
            sed -n 's|^tests/\([^/]*\)/.* -noColor |\1 |p' ../bin/calls
            """));

    [Theory]
    [InlineData("--filter Failover", @"^Property (\d+)\nsummary\nrepeat .* Failover --seed \1\n$")]
    [InlineData("--filter Failover.One --seed 7", @"^Property 7\nsummary\nrepeat .* Failover.One --seed 7\n$")]
    [InlineData("--filter Failover --seed 7 --story", @"^Property 7\nstory\nsummary\nrepeat .* 7 --story\n$")]
    [InlineData("--filter FailoverOfOthers", "^Unit fixed\nProperty fixed\n$")]
    [InlineData("--filter FailoverOfOthers --seed 7,9", "^Unit 7,9\nProperty 7,9\n$")]
    [InlineData("--filter Failover --all", "^Unit fixed\nProperty fixed\n$")]
    [InlineData("--filter Failover --quick", "^Unit fixed\nProperty fixed\n$")]
    [InlineData("--filter FailoverOfOthers --story", "^test.sh: --story needs --filter Failover, [^\n]*\n$")]
    [InlineData("--filter Failover --seed new", "^test.sh: --seed needs")]
    public async Task Test_OfFailover_RunsOnlyThePropertiesWithASeedThatItPrints(string options, string expected) =>
        Assert.Matches(expected, await RunAsync(FakeSdk + SeedRunner + $"""
            touch ../seeds; scripts/test.sh {options} >../output 2>&1 || true
            cat ../seeds; grep -E '^(story|summary|repeat|test.sh)' ../output || true
            """));

    [Fact]
    public async Task Test_OfFailoverTwice_DrawsTwoSeeds() => Assert.Equal(
        "2\n", await RunAsync(FakeSdk + SeedRunner + """
            scripts/test.sh --filter Failover >&2; scripts/test.sh --filter Failover >&2
            sort -u ../seeds | grep -c .
            """));

    /// <summary>The runner does not end before the script has shown its failure.</summary>
    [Fact]
    public async Task Test_FailureAndSkips_ShowsTheFailureAtOnceAndEachReasonOnce() => Assert.Matches(
        @"(?s)FAILED B\n    it differs\n.*\nskipped 2 tests: no kcat\nskipped 1 test: needs Linux\nfailed: B\n"
        + "1 passed, 1 failed, 3 skipped\nexit 1\n$",
        await RunTestScriptAsync("""
            printf 'passed\t1\tA\nfailed\t1\tB\ndetail\tit differs\n'
            until grep -q 'it differs' ../output; do sleep 0.1; done
            printf 'skipped\tno kcat\tC\nskipped\tneeds Linux\tD\nskipped\tno kcat\tE\n'
            echo 1 passed, 1 failed, 3 skipped; exit 1
            """));

    [Theory]
    [InlineData(0)]
    [InlineData(134)]
    public async Task Test_RunnerEndsEarly_FailsAndNamesTheRunningTest(int code) => Assert.EndsWith(
        $"aborted (exit code {code})\n    still running: B\n    Stack overflow.\n"
        + "1 passed, 1 failed, 0 skipped\nexit 1\n",
        await RunTestScriptAsync(
            $@"printf 'started\t\tA\npassed\t1\tA\nstarted\t\tB\n'; echo Stack overflow. >&2; exit {code}"),
        StringComparison.Ordinal);

    [Fact]
    public async Task Test_RunnerCrashesWithALongStack_ShowsTheCauseAndNamesTheFile() => Assert.Matches(
        @"(?s)\n    Stack overflow\.\n.*see \S.*Unit\.out\n.*    99\n",
        await RunTestScriptAsync("echo Stack overflow. >&2; seq 99 >&2; exit 134"));

    [Theory]
    [InlineData("--filter Wanted", "another run")]
    [InlineData("--filter Wanted --filter Other", "only once")]
    [InlineData("--filter 'Wan*ted'", "without *")]
    public async Task Test_SecondRunThatCannotWork_IsRefusedAndLeavesTheFirstAlone(string options, string cause)
    {
        string output = await RunTestScriptAsync($"""
            printf 'passed\t1\tA\n'
            [ ! -f ../second ] || exit
            ! scripts/test.sh {options} >../second 2>&1 && grep -qF '{cause}' ../second &&
              echo 1 passed, 0 failed, 0 skipped
            """);

        Assert.EndsWith("\n1 passed, 0 failed, 0 skipped\nexit 0\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Test_PrintsASummaryAndExits_IsAborted() => Assert.Contains(
        "aborted (exit code 0)",
        await RunTestScriptAsync(@"printf 'passed\t1\tA\n'; echo 1 passed, 0 failed, 0 skipped >&3"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("new.sh", "#!/bin/sh\nls \"$1\"", "^shellcheck: 2 files\ntsc: 0 files\npassed")]
    [InlineData("new.sh", "#!/bin/sh\nls $1", "(?s)new.sh:2.*SC2086.*failed")]
    [InlineData("src/new.js", "import { f } from './old.js'; f(1);", "tsc: 1 files\npassed")]
    [InlineData("src/new.js", "export const g = x => x;", "(?s)src/new.js.*TS7006.*failed")]
    [InlineData("src/new.js", "/** @type {number} */ export const n = 'a';", "(?s)src/new.js.*TS2322.*failed")]
    public async Task Lint_NewFileBesideListedOnes_ChecksOnlyThatFile(string file, string text, string expected)
    {
        Require.All(Installed.Checkers);
        await File.WriteAllTextAsync(Path.Combine(_folder, "text"), text);

        Assert.Matches(expected, await RunAsync($$"""
            export KRAFTSHARP_ARTIFACTS='{{Repository.ArtifactOf("")}}'
            echo 'export const f = x => x;' >src/old.js
            find scripts src -type f ! -name lint.sh >scripts/check/unchecked.txt
            cp ../text {{file}}
            scripts/check.sh lint && echo passed || echo failed
            """));
    }

    [Fact]
    public async Task Tool_AfterAChange_NeverRunsTheOldPrecompiledCopy() => Assert.Matches(
        @"^building.*\n +\d+ s  Cli\none\nfast one\nfast one\ntwo\n2\n$", await RunAsync(FakeSdk + """
            scripts/kraftsharp 2>&1
            KRAFTSHARP_PRECOMPILE=wait scripts/kraftsharp
            scripts/kraftsharp
            echo two >src/code; scripts/kraftsharp
            grep -c ^build ../bin/calls
            """));

    [Fact]
    public async Task Tool_AfterAKilledBuild_BuildsAgain() => Assert.Equal(
        "one\nfailed\ntwo\n", await RunAsync(FakeSdk + """
            scripts/kraftsharp
            echo two >src/code; touch ../killed; scripts/kraftsharp || echo failed
            rm ../killed; scripts/kraftsharp
            """));

    [Fact]
    public async Task Cluster_AfterAChange_BuildsOnlyToStartNodes() => Assert.Equal(
        "one\none\none\ntwo\nup --script --fresh\nkill --script 2\ndown --script\nstart --script 2\n",
        await RunAsync(FakeSdk + """
            mkdir src/Cli/Dev; touch src/Cli/Dev/A.cs
            scripts/cluster.sh up --fresh --nodes 1 --fresh
            echo two >src/code
            scripts/cluster.sh kill 2 --port-base 1; scripts/cluster.sh down --secure; scripts/cluster.sh start 2
            sed -n 's/.*dll dev //p' ../bin/calls
            """));

    [Fact]
    public async Task Scripts_All_HaveHelpAndNeedNoProxyOrOutsideFolder() => Assert.Equal(
        "", await RunAsync(FakeSdk + """
            cd scripts
            for file in *.sh; do [ -n "$(./$file --help)" ] || echo "$file has no help"; done
            for file in {bench,check,publish,soak}/*.sh; do
              group=./${file%/*}.sh name=$(basename $file .sh)
              bash -n $file
              [[ $($group --help) == *"  $name "* && -n $($group $name --help) ]] || echo "$file has no help"
            done
            grep -rnE 'curl +["$-]|\.\./shared' . | grep -v -e --noproxy || true
            """));

    private Task<string> RunTestScriptAsync(string runner) => RunAsync(FakeSdk + $$"""
        mkdir -p tests/{Unit,Property,Integration,Interop}; echo Wanted >tests/Unit/A.cs
        cat >../bin/runner <<'RUNNER'
        {{runner}}
        RUNNER
        scripts/test.sh --filter Wanted >../output 2>&1 && code=0 || code=$?
        cat ../output; echo exit $code
        """);

    private Task<string> RunAsync(string script) =>
        Shell.RunAsync("bash", ["-ec", Setup + script, "bash", _folder], timeout: TimeSpan.FromMinutes(5));
}
