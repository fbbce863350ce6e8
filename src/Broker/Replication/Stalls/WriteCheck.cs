using System.Buffers.Binary;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>The question to which replicas a broker can write, or its answer, as a tagged field of a WriteTxnMarkers
/// message without markers.</summary>
/// <remarks>Brokers may send that request to each other. One that does not know the field responds without it.
/// </remarks>
/// <param name="Controller">The sender's active controller. A node whose metadata log hangs learns it no other way.
/// </param>
/// <param name="Replicas">The replicas in question; in an answer, those that can be written.</param>
internal sealed record WriteCheck(LeaderAndEpoch Controller, IReadOnlyList<(Uuid TopicId, int Index)> Replicas)
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_000;
    private const int HeaderBytes = 2 * sizeof(int);
    private const int ReplicaBytes = Uuid.Size + sizeof(int);

    /// <summary>Returns null if the fields hold no valid check.</summary>
    public static WriteCheck? Read(TaggedFields? fields)
    {
        ReadOnlySpan<byte> bytes = TaggedFields.DataOf(fields, Tag);
        if (bytes.Length < HeaderBytes || (bytes.Length - HeaderBytes) % ReplicaBytes != 0)
        {
            return null;
        }

        List<(Uuid, int)> replicas = [];
        for (ReadOnlySpan<byte> rest = bytes[HeaderBytes..]; !rest.IsEmpty; rest = rest[ReplicaBytes..])
        {
            replicas.Add((Uuid.ReadFrom(rest), BinaryPrimitives.ReadInt32BigEndian(rest[Uuid.Size..])));
        }

        int leader = BinaryPrimitives.ReadInt32BigEndian(bytes);
        int epoch = BinaryPrimitives.ReadInt32BigEndian(bytes[sizeof(int)..]);
        return new WriteCheck(new LeaderAndEpoch(leader < 0 ? null : leader, epoch), replicas);
    }

    public TaggedFields ToFields()
    {
        byte[] bytes = new byte[HeaderBytes + (Replicas.Count * ReplicaBytes)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, Controller.LeaderId ?? -1);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(int)), Controller.Epoch);
        for (int i = 0; i < Replicas.Count; i++)
        {
            Span<byte> replica = bytes.AsSpan(HeaderBytes + (i * ReplicaBytes));
            Replicas[i].TopicId.WriteTo(replica);
            BinaryPrimitives.WriteInt32BigEndian(replica[Uuid.Size..], Replicas[i].Index);
        }

        return new TaggedFields { { Tag, bytes } };
    }
}
