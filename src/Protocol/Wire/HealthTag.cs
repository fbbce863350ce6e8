namespace KRaftSharp.Protocol;

/// <summary>The tagged field of DescribeCluster with which the tool asks a broker for the cluster's health. The
/// response's field holds the JSON of the route <c>/v1/health</c>.</summary>
/// <remarks>Apache Kafka ignores the field and does not send it.</remarks>
public static class HealthTag
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_000;

    public static TaggedFields Ask(HealthQuery query) => new() { { Tag, new[] { (byte)query } } };

    public static HealthQuery QueryOf(TaggedFields? request) => TaggedFields.DataOf(request, Tag) switch
    {
        [(byte)HealthQuery.Outage] => HealthQuery.Outage,
        [(byte)HealthQuery.Full] => HealthQuery.Full,
        _ => HealthQuery.None,
    };

    public static TaggedFields Respond(byte[] json) => new() { { Tag, json } };

    /// <summary>Returns a copy of the JSON, or null if the response has none.</summary>
    public static byte[]? JsonOf(TaggedFields? response) =>
        TaggedFields.DataOf(response, Tag) is { IsEmpty: false } json ? json.ToArray() : null;
}
