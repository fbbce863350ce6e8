using System.Text.Json;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>A broker's report that it has no active controller; see <see cref="OutageCheck"/>.</summary>
/// <param name="Message">The cause, the remedy and the unreachable nodes.</param>
/// <param name="MetadataTimeMs">The time of the broker's newest metadata record.</param>
/// <param name="Unreachable">The ids of the nodes that the broker cannot reach.</param>
/// <param name="LostBrokers">The addresses of those that its metadata still lists as brokers.</param>
internal sealed record Outage(
    string Message, bool IsMajorityLost, long? MetadataTimeMs, int[] Unreachable, BrokerAddress[] LostBrokers)
{
    /// <summary>Returns null if the response reports no outage, or one that this client cannot read.</summary>
    public static Outage? Of(DescribeClusterResponse response) =>
        OwnMessages.Outage.Response.Read(response.UnknownTags) is { } json ? Parse(json, response.Brokers) : null;

    private static Outage? Parse(byte[] json, List<DescribeClusterResponse.DescribeClusterBroker> brokers)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            JsonElement outage = document.RootElement.GetProperty("outage");
            JsonElement time = outage.GetProperty("metadata_time_ms");
            int[] lost = document.RootElement.TryGetProperty("unreachable", out JsonElement nodes)
                ? [.. nodes.EnumerateArray().Select(node => node.GetProperty("node").GetInt32())]
                : [];
            return new Outage(
                outage.GetProperty("message").GetString() ?? "", outage.GetProperty("is_majority_lost").GetBoolean(),
                time.ValueKind == JsonValueKind.Null ? null : time.GetInt64(), lost,
                [.. brokers.Where(broker => lost.Contains(broker.BrokerId))
                    .Select(broker => new BrokerAddress(broker.Host, broker.Port))]);
        }
        catch (Exception error) when (
            error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }
}
