using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Peers;

namespace KRaftSharp.Server.Hosting;

/// <summary>The version of a process, and what it runs on.</summary>
internal sealed record Platform(string Version, string Runtime, string System, string Kernel, int Processors)
{
    public static Platform OfProcess => new(
        typeof(Platform).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion,
        RuntimeInformation.FrameworkDescription,
        $"{RuntimeInformation.OSDescription}, {RuntimeInformation.ProcessArchitecture}",
        Environment.OSVersion.VersionString, Environment.ProcessorCount);
}

/// <summary>A node's part of a support bundle.</summary>
/// <param name="Status">The JSON of its <see cref="NodeSample"/>, which can have fields of a later release.</param>
internal sealed record NodeReport(Platform Platform, string Status, string Settings, string Log);

/// <param name="Problem">Why there is no report.</param>
internal sealed record NodeAnswer(int Node, NodeReport? Report, string? Problem);

/// <summary>Serves the reports of all nodes to the CLI, which can reach neither their files nor a dedicated
/// controller.</summary>
/// <param name="log">Null if the node's host collects the server log.</param>
internal sealed class NodeReports(KafkaNode node, Func<NodeSample> sample, RecentLines? log)
{
    private readonly NodeCalls _calls = new(node, TimeProvider.System);

    public void Serve(OwnHandlers own)
    {
        own.Serve(ListenerKind.Broker, OwnMessages.ClusterReport, (_, _) => Task.Run(GatherAsync));
        foreach (ListenerKind kind in Enum.GetValues<ListenerKind>())
        {
            own.Serve(kind, OwnMessages.NodeReport, (_, _) =>
                Task.Run<byte[]?>(() => JsonSerializer.SerializeToUtf8Bytes(Local(), SupportJson.Default.NodeReport)));
        }
    }

    private async Task<byte[]?> GatherAsync() => JsonSerializer.SerializeToUtf8Bytes(
        await Task.WhenAll(_calls.Nodes.Union([node.Config.NodeId]).Order().Select(AskAsync)),
        SupportJson.Default.NodeAnswerArray);

    private async Task<NodeAnswer> AskAsync(int id)
    {
        if (id == node.Config.NodeId)
        {
            return new(id, Local(), null);
        }

        (bool hasResponded, NodeReport? report) = await _calls.AskAsync(
            id, "support", OwnMessages.NodeReport, [], SupportJson.Default.NodeReport, NodeCalls.Patience);
        string problem = hasResponded ? "runs Apache Kafka or an older release" : "does not respond";
        return new(id, report, report is null ? problem : null);
    }

    // Only the node knows the values of its secrets, so it redacts its own report.
    private NodeReport Local()
    {
        ConfigsImage configs = node.Image.Configs;
        Redaction redaction = new(node.Config.Properties
            .Concat(configs.For(ConfigResource.DefaultBroker))
            .Concat(configs.For(ConfigResource.Broker(node.Config.NodeId))));
        return new(
            Platform.OfProcess, redaction.Lines(JsonSerializer.Serialize(sample(), AdminJson.Default.NodeSample)),
            redaction.Lines(Redaction.Settings(node.Config.Properties)), redaction.Lines(log?.ToText() ?? ""));
    }
}
