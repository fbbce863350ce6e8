using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Tiering;

/// <summary>A copy of a store has the same ids and tokens, so only its URL tells it apart.</summary>
public sealed class TakeOverTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("kraftsharp-take-over-");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task TakeOver_WithoutYes_AcceptsOnlyTheUrlOfTheBrokers()
    {
        (string own, string copy) = (Path.Combine(_root.FullName, "own"), Path.Combine(_root.FullName, "copy"));
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["remote.log.storage.system.enable"] = "true",
                ["kraftsharp.remote.storage.url"] = own,
            },
        });
        OwnerToken other = new(5, 1, "other") { Incarnations = ["other"] };
        foreach (string store in new[] { own, copy })
        {
            string tokens = Directory.CreateDirectory(Path.Combine(store, OwnObjects.Folder, "owner")).FullName;
            await File.WriteAllBytesAsync(Path.Combine(tokens, other.Name), other.ToBytes());
        }

        await Wait.UntilAsync(() => File.Exists(Path.Combine(own, OwnObjects.ClusterId)));
        File.Copy(Path.Combine(own, OwnObjects.ClusterId), Path.Combine(copy, OwnObjects.ClusterId));

        ToolRun wrong = await ToolCluster.RunLineAsync($"tier take-over {copy} --execute", cluster.BootstrapServers);
        ToolRun right = await ToolCluster.RunLineAsync($"tier take-over {own} --execute", cluster.BootstrapServers);

        Assert.Equal((1, 0), (wrong.Code, right.Code));
        Assert.Matches("/own,.*/copy", wrong.Error);
    }
}
