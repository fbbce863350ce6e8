using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli.Activity;

/// <summary>Asks any broker for the events or the clients of the whole cluster.</summary>
internal static class ActivityCalls
{
    /// <summary>Returns null if no broker supports this request, which only KRaftSharp has.</summary>
    public static async Task<T?> AskAsync<T>(
        KafkaAdmin admin, ActivityQuery query, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class
    {
        byte[] question = JsonSerializer.SerializeToUtf8Bytes(query, ActivityJson.Default.ActivityQuery);
        return await admin.Cluster.AskAsync(OwnMessages.ClusterActivity, question, cancellation) is { } json
            ? JsonSerializer.Deserialize(json, type)
            : null;
    }

    public static ToolException Unsupported(string things) =>
        new($"no broker reports its {things}", "this needs a current KRaftSharp broker");

    /// <summary>Names the nodes whose part is missing, and makes the command end with 1.</summary>
    public static void ReportMissing(ToolContext context, IEnumerable<ActivitySource> nodes, string things)
    {
        foreach (ActivitySource node in nodes.Where(static one => one.Problem is not null))
        {
            context.Warn($"the {things} of node {node.Node} are missing: it {node.Problem}");
            context.ExitCode = CommandErrors.Failed;
        }
    }
}
