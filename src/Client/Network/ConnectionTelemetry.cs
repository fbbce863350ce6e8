using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Protocol.Connections;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Network;

/// <summary>Logs and counts the opened and closed connections of a channel. Thread-safe.</summary>
internal sealed partial class ConnectionTelemetry(BrokerAddress address, ClientOptions options)
{
    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.NetworkCategory);
    private readonly SetupReports _reports = new(TimeProvider.System);
    private volatile SetupProgress _setup = new(TimeProvider.System);

    /// <summary>The name of the slowest step of the latest setup, with the error of a token endpoint.</summary>
    public string SlowestStep => _setup.Step == SetupStep.Login && options.Sasl?.TokenError?.Invoke() is { } error
        ? $"{SetupProgress.NameOf(_setup.Slowest)}; {error}"
        : SetupProgress.NameOf(_setup.Slowest);

    public SetupProgress BeginSetup() => _setup = new SetupProgress(TimeProvider.System);

    public void Made()
    {
        if (_reports.TakeSlowStep(_setup) is { } step)
        {
            LogSlow(_logger, address, _setup.ElapsedMs, SetupProgress.NameOf(step));
        }

        _reports.Succeeded(_setup);
        ClientMetrics.ConnectionMade(options.TelemetryId, address.Host);
        ClientLogMessages.Connected(_logger, address);
    }

    /// <param name="state">The channel state before the close.</param>
    /// <param name="attempts">The number of consecutive failed attempts.</param>
    /// <param name="inFlight">The requests that were in flight.</param>
    /// <param name="timedOut">True if a request timeout caused the close.</param>
    public void Ended(
        ChannelState state, int attempts, List<PendingCall> inFlight, bool timedOut, string reason, Exception error)
    {
        ClientMetrics.ConnectionEnded(options.TelemetryId, address.Host);
        if (state == ChannelState.Connecting)
        {
            if (_reports.TakeFailure(_setup.Step, isTimeout: error is OperationCanceledException))
            {
                ClientLogMessages.ConnectFailed(_logger, address, attempts, reason);
            }
        }
        else if (timedOut && inFlight.Count > 0)
        {
            ClientLogMessages.RequestTimedOut(_logger, address, inFlight[0].Request.Key);
        }
        else if (state == ChannelState.Ready)
        {
            ClientLogMessages.ConnectionEnded(_logger, address, inFlight.Count, reason);
        }
    }

    [LoggerMessage(14, LogLevel.Warning, "Connecting to {Address} was slow: it took {ElapsedMs} ms, mostly for {Step}")]
    private static partial void LogSlow(ILogger logger, BrokerAddress address, long elapsedMs, string step);
}
