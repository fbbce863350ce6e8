using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>Log messages of the controller: events 2400 to 2499.</summary>
internal static partial class ControllerLogMessages
{
    [LoggerMessage(2401, LogLevel.Information, "Controller {NodeId} is no longer active after epoch {Epoch}.")]
    public static partial void Deactivated(ILogger logger, int nodeId, int epoch);

    [LoggerMessage(2402, LogLevel.Information,
        "Controller {NodeId} is fencing broker {BrokerId} with epoch {BrokerEpoch}: {Reason} ({Records} records).")]
    public static partial void Fenced(
        ILogger logger, int nodeId, int brokerId, long brokerEpoch, string reason, int records);

    [LoggerMessage(
        EventId = 2403, Message = "Controller {NodeId} registered broker {BrokerId} with epoch {BrokerEpoch}.")]
    public static partial void BrokerRegistered(
        ILogger logger, LogLevel level, int nodeId, int brokerId, long brokerEpoch);

    [LoggerMessage(2405, LogLevel.Debug, "Controller {NodeId} is writing {Records} bootstrap records.")]
    public static partial void Bootstraps(ILogger logger, int nodeId, int records);

    [LoggerMessage(2406, LogLevel.Information,
        "Controller {NodeId} is electing {Records} leaders: {Reason}.")]
    public static partial void Elects(ILogger logger, int nodeId, int records, string reason);

    [LoggerMessage(2407, LogLevel.Information, "Controller {NodeId} is aborting an open metadata transaction.")]
    public static partial void AbortsTransaction(ILogger logger, int nodeId);

    [LoggerMessage(2408, LogLevel.Warning, "Controller {NodeId} cannot append {Records} records of {Request}: {Error}")]
    public static partial void TooLarge(ILogger logger, int nodeId, int records, string request, string error);
}
