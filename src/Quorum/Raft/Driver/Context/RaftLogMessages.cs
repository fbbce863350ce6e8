using KRaftSharp.Log;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Raft.Driver.Context;

/// <summary>The quorum's log messages: events 3000 to 3099.</summary>
internal static partial class RaftLogMessages
{
    [LoggerMessage(EventId = 3000, Message = "Quorum {NodeId}: opened log in epoch {Epoch}, offsets {StartOffset} to "
        + "{EndOffset}, snapshot at offset {SnapshotOffset}")]
    public static partial void Opened(
        this ILogger logger, LogLevel level, int nodeId, int epoch, long startOffset, long endOffset,
        long snapshotOffset);

    [LoggerMessage(3003, LogLevel.Information, "Quorum {NodeId}: log truncated from {EndOffset} to {NewEndOffset}")]
    public static partial void Truncated(this ILogger logger, int nodeId, long endOffset, long newEndOffset);

    [LoggerMessage(3005, LogLevel.Information, "Quorum {NodeId}: installed the leader's snapshot at {Snapshot}")]
    public static partial void SnapshotInstalled(this ILogger logger, int nodeId, LogPoint snapshot);

    [LoggerMessage(3006, LogLevel.Information,
        "Quorum {NodeId}: published a snapshot of {SizeBytes} bytes at {Snapshot}")]
    public static partial void SnapshotFrozen(this ILogger logger, int nodeId, LogPoint snapshot, long sizeBytes);

    [LoggerMessage(3020, LogLevel.Warning, "Quorum {NodeId}: {Damage}. {Outcome} Check the disk.")]
    public static partial void DamageAtStart(this ILogger logger, int nodeId, string damage, string outcome);

    [LoggerMessage(3021, LogLevel.Error, "Quorum {NodeId}: {Damage}; replacing it with a snapshot. Check the disk.")]
    public static partial void DamageFound(this ILogger logger, int nodeId, string damage);

    [LoggerMessage(3022, LogLevel.Information,
        "Quorum {NodeId}: the snapshot at {Snapshot} has replaced the corrupt metadata")]
    public static partial void Repaired(this ILogger logger, int nodeId, LogPoint snapshot);

    [LoggerMessage(3009, LogLevel.Information, "Quorum {NodeId}: changing the voters in epoch {Epoch} to {Voters}")]
    public static partial void AppendsVoters(this ILogger logger, int nodeId, int epoch, VoterSet voters);

    [LoggerMessage(3023, LogLevel.Warning, "Quorum {NodeId}: controller.quorum.voters has changed from {Former} to "
        + "{Voters}. Give all controllers this list, and restart them one at a time, before you change it again.")]
    public static partial void VotersChanged(this ILogger logger, int nodeId, string former, string voters);

    [LoggerMessage(3031, LogLevel.Warning, "Quorum {NodeId}: voter {Voter} does not respond at {Host}:{Port}, and "
        + "keeps its old address until it does. Check its advertised.listeners.")]
    public static partial void AddressUnreachable(this ILogger logger, int nodeId, int voter, string host, int port);

    [LoggerMessage(3008, LogLevel.Critical,
        "Quorum {NodeId}: stopped after a fatal error; fix the cause and restart the node")]
    public static partial void Failed(this ILogger logger, Exception error, int nodeId);
}
