using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Metadata;

/// <summary>Lets a client fail quickly if its bootstrap address is wrong, and still wait through a restart of its
/// cluster. Thread-safe.</summary>
/// <remarks>With a mistyped host name, retries would only delay the error until the call's timeout. So until the
/// cluster has responded once, connection errors that last for <c>bootstrap.resolve.timeout.ms</c> fail the calls.
/// After the first response the address is known to be right, and such errors are retried.</remarks>
/// <param name="waitsIfRefused">True to retry a closed port, whose broker may be starting, without a limit.</param>
internal sealed class BootstrapState(TimeSpan timeout, bool waitsIfRefused)
{
    private volatile Failure? _failure;
    private volatile bool _isComplete;

    /// <summary>True from the first response on.</summary>
    public bool IsComplete => _isComplete;

    public void Complete() => _isComplete = true;

    /// <summary>Returns one result that names every broker of a failed round, not only the last one.</summary>
    public static BrokerResponse Combine(List<BrokerResponse> results) => results.Count == 1
        ? results[0]
        : BrokerResponse.Failed(
            results[^1].Status, "no broker responds: " + string.Join("; ", results.Select(result => result.Reason)));

    /// <summary>Records a round in which every bootstrap server failed; returns one result for all of them.</summary>
    public BrokerResponse Fail(List<BrokerResponse> results, long nowMs)
    {
        string reason = "cannot reach the cluster through bootstrap.servers: "
            + string.Join("; ", results.Select(result => result.Reason));
        if (!results.TrueForAll(result => result.IsConnectError)
            || (waitsIfRefused && results.Exists(result => result.IsPortClosed)))
        {
            _failure = null;
        }
        else if (results.Exists(result => !result.IsFromBackoff))
        {
            _failure = new Failure(reason, _failure?.FirstAtMs ?? nowMs, nowMs);
        }

        BrokerResponse? denied = results.Find(result => result.Status == ResponseStatus.AuthenticationFailed);
        return BrokerResponse.Failed((denied ?? results[^1]).Status, reason);
    }

    /// <summary>Returns the error for a call that began at the given time, or null if it should retry. A failure from
    /// before the call does not count, because the cluster may have started since.</summary>
    public KafkaException? ErrorSince(long startMs) => !_isComplete && _failure is { } failure
        && failure.LastAtMs >= startMs && failure.LastAtMs - failure.FirstAtMs >= timeout.TotalMilliseconds
            ? new KafkaException(ErrorCode.NetworkException, failure.Reason)
            : null;

    private sealed record Failure(string Reason, long FirstAtMs, long LastAtMs);
}
