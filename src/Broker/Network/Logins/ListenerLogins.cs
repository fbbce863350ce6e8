using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Network.Logins;

/// <summary>The state that the logins of one secured listener share. Thread-safe.</summary>
internal sealed partial class ListenerLogins
{
    /// <summary>The bytes that any connection may send before its login. Only a few at a time may send more.</summary>
    public const int OrdinaryBytes = 64 * 1024;

    private const int PendingPerLarge = 128;
    private const int MaxLinesPerSecond = 100;
    private const int MaxReasonLength = 500;

    private long _second;
    private int _lines;

    public ListenerLogins(IListenerSecurity security, ListenerServices services, AuthenticationCounts counts)
    {
        (Security, Services, Counts) = (security, services, counts);
        int limit = (int)Math.Clamp(services.Memory.HardLimitBytes / 4 / OrdinaryBytes, 1, security.Limits.MaxPending);
        Pending = new PendingLogins(limit);
        Large = new PendingLogins(Math.Max(2, limit / PendingPerLarge) * WeightOf(security.Limits.MaxFrameBytes));
    }

    public IListenerSecurity Security { get; }

    public ListenerServices Services { get; }

    public AuthenticationCounts Counts { get; }

    public PendingLogins Pending { get; }

    /// <summary>The pending connections that have sent more than <see cref="OrdinaryBytes"/>.</summary>
    public PendingLogins Large { get; }

    /// <summary>Returns the weight of a connection in <see cref="Large"/>: one for each 64 KiB of its input. So the
    /// same memory admits many logins with a bearer token of 100 KB, or a few with messages of the maximum
    /// size.</summary>
    public int WeightOf(long bytes) => (int)Math.Max(1, Math.Min(bytes, Security.Limits.MaxFrameBytes) / OrdinaryBytes);

    /// <param name="reason">Can hold text from the client.</param>
    public void LogFailure(ConnectionContext connection, string phase, string reason)
    {
        long second = Services.Time.MonotonicMs() / 1000;
        if (Interlocked.Exchange(ref _second, second) != second)
        {
            Volatile.Write(ref _lines, 0);
        }

        if (Interlocked.Increment(ref _lines) <= MaxLinesPerSecond)
        {
            string text = ForeignText.OneLine(reason, MaxReasonLength, '?');
            LogFailed(Services.Logger, phase, connection.ClientHost, connection.ListenerName, connection.Id, text);
        }
    }

    [LoggerMessage(4760, LogLevel.Information, "Failed {Phase} with /{Client} (channelId={Listener}-{Id}) ({Reason})")]
    private static partial void LogFailed(
        ILogger logger, string phase, string client, string listener, long id, string reason);
}
