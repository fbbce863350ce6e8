namespace KRaftSharp.Operations;

/// <summary>The groups whose members share other work than partitions, and so have no offsets and no lag.</summary>
public static class GroupPurposes
{
    /// <summary>Names the members of a group by its protocol type. Returns null if they read topics.</summary>
    public static string? Of(string protocol) => protocol switch
    {
        "" or "consumer" or "share" or "streams" => null,
        "connect" => "Kafka Connect workers",
        _ => $"Members of protocol {protocol}",
    };
}
