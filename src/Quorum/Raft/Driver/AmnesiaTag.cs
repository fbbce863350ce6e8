using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>The tagged field of a Vote response with which a voter says that it has <see cref="Amnesia"/>. Its one
/// byte is 1 if the voter agrees with the candidate.</summary>
/// <remarks>A candidate of Apache Kafka reads only VoteGranted, which is false unless both logs are empty.</remarks>
internal static class AmnesiaTag
{
    private const int Tag = 10_000;

    public static TaggedFields? Write(RaftResponse.Vote vote) =>
        vote.AgreesWithAmnesia is { } agrees ? new() { { Tag, new[] { agrees ? (byte)1 : (byte)0 } } } : null;

    public static bool? Read(TaggedFields? fields) =>
        TaggedFields.DataOf(fields, Tag) is [var agrees, ..] ? agrees == 1 : null;
}
