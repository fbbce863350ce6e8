using KRaftSharp.Quorum.Controller.State;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Log messages of elections outside the ISR and the ELR: events 2450 to 2459.</summary>
internal static partial class RecoveryLogMessages
{
    public static void Elected(ILogger logger, string topic, int partition, RecoveryCase found, bool mayLose)
    {
        string logs = string.Join("; ", found.Logs
            .Select(log => $"node {log.BrokerId} has {RecoveryDescription.Content(log)}")
            .Concat(found.Unknown.Select(id => $"the log of node {id} is unknown")));
        int leader = found.Best;
        if (mayLose)
        {
            Lossy(logger, topic, partition, leader, logs);
        }
        else
        {
            Recovered(logger, topic, partition, leader, logs);
        }
    }

    [LoggerMessage(2452, LogLevel.Warning, "{Topic}-{Partition}: all available replicas have new disks, and node "
        + "{Leader} is elected. Any records of the partition are lost, unless its files were copied to the new disk.")]
    public static partial void Emptied(ILogger logger, string topic, int partition, int leader);

    [LoggerMessage(2450, LogLevel.Information,
        "{Topic}-{Partition}: no replica was in sync. Node {Leader} has the best log and is elected: {Logs}.")]
    private static partial void Recovered(ILogger logger, string topic, int partition, int leader, string logs);

    [LoggerMessage(2451, LogLevel.Warning,
        "{Topic}-{Partition}: node {Leader} is elected uncleanly, and acknowledged records can be lost: {Logs}.")]
    private static partial void Lossy(ILogger logger, string topic, int partition, int leader, string logs);
}
