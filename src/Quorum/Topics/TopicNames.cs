using System.Buffers;

namespace KRaftSharp.Quorum.Topics;

/// <summary>The names of internal topics and the rules for valid topic names.</summary>
public static class TopicNames
{
    public const string ConsumerOffsets = "__consumer_offsets";
    public const string TransactionState = "__transaction_state";
    public const string ShareGroupState = "__share_group_state";

    /// <summary>The list of remote segments (KIP-405). Kafka does not treat it as internal.</summary>
    public const string RemoteLogMetadata = "__remote_log_metadata";

    private const int MaxLength = 249;

    private static readonly SearchValues<char> Allowed =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");

    public static bool IsInternal(string name) => name is ConsumerOffsets or TransactionState or ShareGroupState;

    /// <summary>True for the topics in which the nodes look for a key in the partition that its hash selects. After a
    /// change of the number of partitions, they would look in the wrong one.</summary>
    public static bool IsKeyedByPartitionCount(string name) => IsInternal(name) || name == RemoteLogMetadata;

    /// <summary>Returns false for the topics that stay on the nodes' disks, whatever their configs say.</summary>
    public static bool CanBeTiered(string name) => !IsInternal(name) && name != RemoteLogMetadata;

    /// <summary>Letters, digits, '.', '_' and '-'; neither "." nor "..", at most 249 characters.</summary>
    public static bool IsValid(string name) =>
        name.Length is > 0 and <= MaxLength && name is not ("." or "..")
        && name.AsSpan().IndexOfAnyExcept(Allowed) < 0;
}
