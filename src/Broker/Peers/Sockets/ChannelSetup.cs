using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>Limits the time in which a <see cref="PeerSocketChannel"/> sets up a connection (lookup, connect, TLS,
/// versions and login), and logs slow and failed setups. On the channel's strand.</summary>
/// <param name="reports">Shared by all channels to one address, so that each problem is logged once and not by every
/// channel.</param>
internal sealed partial class ChannelSetup(
    PeerEndpoint target, SetupTimeouts timeouts, SetupReports reports, TimeProvider time, ILogger logger)
{
    private SetupProgress? _progress;
    private int _failures;

    /// <summary>The milliseconds until <see cref="HasTimeLeft"/> is due; null unless a setup is in progress.</summary>
    public long? NextCheckInMs => _progress is null
        ? null
        : Math.Min(SetupProgress.SlowMs, timeouts.After(_failures) - _progress.ElapsedMs);

    public SetupProgress Begin() => _progress = new SetupProgress(time);

    public void Succeeded()
    {
        ReportIfSlow(_progress!);
        reports.Succeeded(_progress!);
        (_progress, _failures) = (null, 0);
    }

    /// <summary>Returns false, and counts a failure, if a setup has reached its limit.</summary>
    public bool HasTimeLeft()
    {
        if (_progress is not { } progress)
        {
            return true;
        }

        long limitMs = timeouts.After(_failures);
        if (progress.ElapsedMs < limitMs)
        {
            ReportIfSlow(progress);
            return true;
        }

        SetupStep step = progress.Slowest;
        if (reports.TakeFailure(step, isTimeout: true))
        {
            LogTimedOut(logger, target.Host, target.Port, limitMs, SetupProgress.NameOf(step));
        }

        (_progress, _failures) = (null, _failures + 1);
        return false;
    }

    /// <summary>Counts a failure if the connection has ended during its setup.</summary>
    /// <param name="isSecured">True if the listener's security logs the failures of the handshake.</param>
    public void Failed(string reason, bool isSecured)
    {
        if (_progress?.Step is not { } step)
        {
            return;
        }

        (_progress, _failures) = (null, _failures + 1);
        if (!(isSecured && step > SetupStep.Connect) && reports.TakeFailure(step, isTimeout: false))
        {
            // A stopped node refuses or closes connections, which is normal. But even its name should resolve, so only
            // a failed lookup is a warning.
            LogLevel level = step == SetupStep.Lookup ? LogLevel.Warning : LogLevel.Information;
            string name = SetupProgress.NameOf(step);
            LogFailed(logger, level, target.Host, target.Port, name, reason);
        }
    }

    public void Cancel() => _progress = null;

    private void ReportIfSlow(SetupProgress progress)
    {
        if (reports.TakeSlowStep(progress) is { } step)
        {
            LogSlow(logger, target.Host, target.Port, progress.ElapsedMs, SetupProgress.NameOf(step));
        }
    }

    [LoggerMessage(4025, LogLevel.Warning,
        "connecting to {Host}:{Port} is slow: it has taken {ElapsedMs} ms, mostly for {Step}")]
    private static partial void LogSlow(ILogger logger, string host, int port, long elapsedMs, string step);

    [LoggerMessage(4026, LogLevel.Warning,
        "no connection to {Host}:{Port} within {LimitMs} ms, mostly spent on {Step}. Retrying. If that node is "
        + "running, check this step or raise socket.connection.setup.timeout.max.ms")]
    private static partial void LogTimedOut(ILogger logger, string host, int port, long limitMs, string step);

    [LoggerMessage(EventId = 4027, Message = "cannot connect to {Host}:{Port}: {Step} failed: {Reason}. Retrying")]
    private static partial void LogFailed(
        ILogger logger, LogLevel level, string host, int port, string step, string reason);
}
