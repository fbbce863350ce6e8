using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Native;

/// <summary>Takes three nodes of the native binary through kills, with each feature that loads code of its own.
/// Trimming can remove such code, and no test on the .NET runtime would notice.</summary>
internal sealed class NativeRun(NativeCluster cluster, NativeCluster source, string backupUrl)
{
    private const string Order = """{"item":"tea"}""";

    public static async Task RunAsync(string binary)
    {
        Assert.True(StoreServer.MissingS3 is null, StoreServer.MissingS3);
        await using StoreServer s3 = await StoreServer.StartS3Async();
        NativeCluster cluster = new(binary, LocalNodes.Count, $"{s3.Url}/tier") { Login = s3.Variables };
        NativeCluster source = new(binary, 1, $"{s3.Url}/source") { Login = s3.Variables };
        try
        {
            await Task.WhenAll(cluster.InitializeAsync().AsTask(), source.InitializeAsync().AsTask());
            await new NativeRun(cluster, source, $"{s3.Url}/backup").RunStepsAsync();
        }
        finally
        {
            await Task.WhenAll(cluster.DisposeAsync().AsTask(), source.DisposeAsync().AsTask());
        }
    }

    public static async Task StepAsync(string name, Task step)
    {
        await step;
        Console.WriteLine($"ok native: {name}");
    }

    private async Task RunStepsAsync()
    {
        await StepAsync("three nodes with TLS have a schema, a tiered topic and a mirror", PrepareAsync());
        await StepAsync("each node is killed in turn, while the others take records", KillInTurnAsync());
        await StepAsync("the registry decodes a record", CheckRegistryAsync());
        await StepAsync("all flights are read and restored from the tier in S3", cluster.CheckHistoryAsync());
        await StepAsync("the promoted mirror has all flights", CheckMirrorAsync());
        await StepAsync("a backup in S3 restores all flights", cluster.CheckBackupAsync(backupUrl, "flights"));
    }

    private async Task PrepareAsync()
    {
        string schema = cluster.PathOf("order.avsc");
        await File.WriteAllTextAsync(
            schema, """{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}""");
        await cluster.RunAsync("schemas", "register", "orders-value", schema);
        await cluster.RunAsync("topics", "create", "orders");
        await cluster.PipeAsync(Order + "\n", "produce", "orders", "--format", "avro");
        await cluster.PipeAsync("item\ntea\n", "produce", "table", "--format", "csv", "--subject", "orders-value");
        await cluster.CreateHistoryAsync();
        await source.RunAsync("topics", "create", "flights", "--partitions", "3");
        await source.ProduceWithClosedInputAsync("flights");
        await cluster.RunAsync(
            "mirror", "create", "old", "--source", source.Bootstrap, "--source-config", source.ClientConfig,
            "--topics", "flights");
    }

    private async Task KillInTurnAsync()
    {
        string[] codecs = ["zstd", "lz4", "gzip"];
        foreach ((int index, string[] lines) in Flights.Lines.Chunk((Flights.Lines.Count / codecs.Length) + 1).Index())
        {
            string text = string.Concat(lines.Select(line => line + "\n"));
            string[] options = ["--key-separator", "\\t", "--compression", codecs[index]];
            await cluster.RunAsync("dev", "kill", $"{index + 1}");
            await cluster.PipeAsync(text, ["produce", "history", .. options]);
            await source.PipeAsync(text, ["produce", "flights", .. options]);
            await cluster.RunAsync("dev", "start", $"{index + 1}");
            Exception? unhealthy = null;
            await Wait.UntilAsync(
                async () => (unhealthy = await Record.ExceptionAsync(CheckHealthAsync)) is null, () => $"{unhealthy}");
        }
    }

    // The command fails unless the health is Green.
    private Task CheckHealthAsync() => cluster.RunAsync("cluster", "health");

    private async Task CheckRegistryAsync() => Assert.Equal([Order], await cluster.ReadAsync("orders", "avro"));

    private async Task CheckMirrorAsync()
    {
        await cluster.RunAsync("mirror", "promote", "old");
        Flights.AssertSame(await cluster.ReadAsync("flights"));
    }
}
