namespace KRaftSharp.Protocol;

/// <summary>The tagged field of DescribeCluster that carries a command for mirrors to a broker, and its result back.
/// Both are JSON.</summary>
/// <remarks>Apache Kafka ignores the field and does not send it.</remarks>
public static class MirrorTag
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_100;

    public static TaggedFields Ask(MirrorAccess access, ReadOnlySpan<byte> json) =>
        new() { { Tag, (byte[])[(byte)access, .. json] } };

    public static MirrorAccess AccessOf(TaggedFields? request) => TaggedFields.DataOf(request, Tag) switch
    {
        [(byte)MirrorAccess.Read, ..] => MirrorAccess.Read,
        [(byte)MirrorAccess.Change, ..] => MirrorAccess.Change,
        [(byte)MirrorAccess.Node, ..] => MirrorAccess.Node,
        _ => MirrorAccess.None,
    };

    /// <summary>Returns a copy of the command of a request that has one.</summary>
    public static byte[] CommandOf(TaggedFields? request) => TaggedFields.DataOf(request, Tag)[1..].ToArray();

    public static TaggedFields Respond(byte[] json) => new() { { Tag, json } };

    /// <summary>Returns a copy of the result, or null if the response has none.</summary>
    public static byte[]? ResultOf(TaggedFields? response) =>
        TaggedFields.DataOf(response, Tag) is { IsEmpty: false } json ? json.ToArray() : null;
}

/// <summary>The right that the sender of a command for mirrors claims. A broker checks it before it reads the command.
/// </summary>
public enum MirrorAccess
{
    None,

    /// <summary>DESCRIBE on the cluster.</summary>
    Read,

    /// <summary>ALTER on the cluster.</summary>
    Change,

    /// <summary>CLUSTER_ACTION, for the commands that brokers send to each other.</summary>
    Node,
}
