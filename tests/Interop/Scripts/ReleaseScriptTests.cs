using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Scripts;

/// <summary>The scripts that say what a release contains, and which tags it gets.</summary>
public sealed class ReleaseScriptTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-release-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Licenses_OfTheProgram_CoverEachPackageThatItLoads()
    {
        Require.All(Installed.Jq);

        string unlisted = await RunAsync("""
            scripts/publish.sh licenses >"$1/text"
            grep -q 'Permission is hereby granted' "$1/text"
            jq -r '.libraries | to_entries[] | select(.value.type == "package") | .key | sub("/"; " ")' \
              src/Cli/bin/Release/net11.0/kraftsharp.deps.json >"$1/loaded"
            grep -q YamlDotNet "$1/loaded"
            grep -vxFf "$1/text" "$1/loaded" || true
            """);

        Assert.Equal("", unlisted);
    }

    [Theory]
    [InlineData("""<license type="expression">MIT</license>""", "Copyright Ann & Bo\n  MIT, see [1]")]
    [InlineData("""<license type="file">terms\own.md</license>""", "my terms")]
    [InlineData("""<license type="file">gone.md</license>""", "no license text: New 1.0")]
    [InlineData("""<license type="expression">GPL-3.0-only</license>""", "no license text: New 1.0 (GPL-3.0-only)")]
    [InlineData("<licenseUrl>https://example.org</licenseUrl>", "no license text: New 1.0 (no license stated)")]
    public async Task Licenses_OfANewPackage_HaveItsTextOrFail(string license, string expected)
    {
        Require.All(Installed.Jq);

        string output = await RunAsync($$"""
            mkdir -p "$1/new/1.0/terms"; echo my terms >"$1/new/1.0/terms/own.md"
            echo '<authors>Ann &amp; Bo</authors>{{license}}' >"$1/new/1.0/new.nuspec"
            jq -n --arg cache "$1" '.packageFolders[$cache] = {} | .project.frameworks = {}
              | .targets.any["New/1.0"] = {type: "package", runtime: {"lib/New.dll": {} } }' >"$1/assets"
            scripts/publish.sh licenses "$1/assets" 2>&1 || echo failed
            """);

        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Equal(expected.Contains("no license text"), output.Contains("\nfailed\n"));
    }

    [Fact]
    public async Task Tags_OfReleasesAndPatches_NeverMoveBack() => Assert.Equal(
        """
        1.9.1 1.9 latest
        1.9.2 1.9 latest
        1.10.2 1.10 latest
        1.9.3 1.9
        1.9.1
        1.10.3 1.10 latest
        refused

        """,
        await RunAsync("""
            cp -R scripts "$1"; cd "$1"; unset ${!KRAFTSHARP_@} ${!GIT_@}; git init -q
            tags() { scripts/publish.sh tags | xargs; }
            # release SERIES TAG [START]
            release() {
              [ -z "${3:-}" ] || git checkout -q "$3"
              echo "<Version>$1.0</Version>" >Directory.Build.props; git add -A
              git -c user.name=t -c user.email=t@t -c commit.gpgsign=false commit -q --allow-empty -m "$2"
              git -c tag.gpgsign=false tag "$2"; tags
            }
            release 1.9 v1.9
            release 1.9 v1.9.2
            release 1.10 v1.10 v1.9
            release 1.9 v1.9.3 v1.9.2
            git checkout -q v1.9; tags
            git -c tag.gpgsign=false tag v2.0-draft
            release 1.10 v1.10.3 v1.10
            git clone -q --depth 1 "file://$PWD" shallow 2>/dev/null
            shallow/scripts/publish.sh tags 2>/dev/null || echo refused
            """));

    private Task<string> RunAsync(string script)
    {
        Require.Linux("the tools of a release");
        return Shell.RunAsync("bash", ["-euc", script, "bash", _folder]);
    }
}
