using System.Text.Json;

namespace KRaftSharp.Tests.Integration.Tool;

public sealed class DiskCommandTests
{
    [Fact]
    public async Task TestDisk_OnThisMachine_MeasuresBothCasesAndLeavesNothing()
    {
        string folder = Directory.CreateTempSubdirectory("kraftsharp-disk-").FullName;

        ToolRun run = await ToolCluster.RunAsync(
            ["storage", "test-disk", folder, "--duration-ms", "1", "--output", "json"], "", "", null);

        Directory.Delete(folder); // throws unless it is empty
        JsonElement[] rows = [.. JsonElement.Parse(run.Output).GetProperty("flushes").EnumerateArray()];
        Assert.Equal("1 64", string.Join(' ', rows.Select(row => row.GetProperty("filesAtOnce"))));
        Assert.Equal(run.Error.Contains("too slow") ? 1 : 0, run.Code);
    }
}
