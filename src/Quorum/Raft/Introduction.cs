using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft;

/// <summary>A replica's description of itself in each request and response. Apache Kafka and releases before 0.4 send
/// none, and are taken for members of any history.</summary>
/// <param name="History">Null if the replica has seen no record committed.</param>
public sealed record Introduction(ReplicaKey Node, QuorumHistory? History)
{
    /// <summary>Its controller listener. Null on a broker.</summary>
    internal PeerEndpoint? Endpoint { get; init; }

    /// <summary>Null if the voters are dynamic.</summary>
    internal VoterSet? StaticVoters { get; init; }

    /// <inheritdoc cref="Messages.RaftRequest.Fetch.LastChecksum"/>
    internal uint? LastChecksum { get; init; }

    /// <summary>Returns null if the message has no valid introduction.</summary>
    public static Introduction? In(IApiMessage message) =>
        FieldOf(message)?.Read(message.UnknownTags) is not { } data
            ? null
            : new Introduction(
                new ReplicaKey(data.NodeId, data.DirectoryId),
                data.FoundedMs < 0 ? null : new QuorumHistory(data.FoundedMs, ChecksumOf(data.FirstChecksum)))
            {
                Endpoint = data is { Host.Length: > 0, Port: > 0 and <= ushort.MaxValue }
                    ? new PeerEndpoint(data.NodeId, data.Host, data.Port)
                    : null,
                StaticVoters = data.StaticVoters.Count > 0 ? VoterSet.FromIds(data.StaticVoters) : null,
                LastChecksum = ChecksumOf(data.LastChecksum),
            };

    public bool ConflictsWith(QuorumHistory? other) =>
        History is { } own && other is { } known && own.ConflictsWith(known);

    /// <summary>Adds this to a message that can carry it, and returns the message.</summary>
    public T AddTo<T>(T message)
        where T : IApiMessage
    {
        message.UnknownTags = FieldOf(message)?.ToFields(ToData(), message.UnknownTags) ?? message.UnknownTags;
        return message;
    }

    private static OwnMessage<IntroductionData>? FieldOf(IApiMessage message) =>
        OwnMessages.Introductions.FirstOrDefault(field => field.Carrier == message.Key);

    private static uint? ChecksumOf(long field) => field < 0 ? null : (uint)field;

    private IntroductionData ToData() => new()
    {
        NodeId = Node.Id,
        DirectoryId = Node.DirectoryId,
        Host = Endpoint?.Host ?? "",
        Port = Endpoint?.Port ?? 0,
        FoundedMs = History?.FoundedMs ?? -1,
        FirstChecksum = History?.Checksum ?? -1L,
        LastChecksum = LastChecksum ?? -1L,
        StaticVoters = [.. StaticVoters?.All.Select(static voter => voter.Id) ?? []],
    };
}
