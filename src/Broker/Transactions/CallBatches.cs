using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Broker.Transactions;

/// <summary>Divides the calls that wait for one broker into requests, and chooses a connection for each request. Not
/// thread-safe.</summary>
/// <remarks>A broker starts the next request of a connection only when the last one is replicated. With a request for
/// each call, two brokers that need 100 ms for that could begin only ten transactions a second. So the calls that
/// arrive while all connections are busy go together. Kafka does this with one connection. With a few, a call seldom
/// has to wait for the replication of another before its own begins.</remarks>
/// <param name="keyOf">Returns the key by which a response names the call. A request has each key only once.</param>
internal sealed class CallBatches<TCall, TKey>(Func<TCall, TKey> keyOf)
{
    public const int Connections = 4;
    public const int MaxCallsPerRequest = 1000;

    private readonly bool[] _isBusy = new bool[Connections];
    private readonly HashSet<TKey> _keys = [];
    private readonly List<TCall> _waiting = [];

    public void Add(TCall call) => _waiting.Add(call);

    public void RemoveAll(Predicate<TCall> isObsolete) => _waiting.RemoveAll(isObsolete);

    /// <summary>Takes the calls of the next request, if any wait and a connection is free.</summary>
    /// <param name="connection">The lowest free one, so that a light load opens only one. It is busy until
    /// <see cref="Release"/>.</param>
    public bool TryTake(out int connection, [NotNullWhen(true)] out List<TCall>? calls)
    {
        connection = Array.IndexOf(_isBusy, false);
        if (connection < 0 || _waiting.Count == 0)
        {
            calls = null;
            return false;
        }

        _isBusy[connection] = true;
        calls = [];
        int kept = 0;
        for (int i = 0; i < _waiting.Count; i++)
        {
            TCall call = _waiting[i];
            if (calls.Count < MaxCallsPerRequest && _keys.Add(keyOf(call)))
            {
                calls.Add(call);
            }
            else
            {
                _waiting[kept++] = call;
            }
        }

        _waiting.RemoveRange(kept, _waiting.Count - kept);
        _keys.Clear();
        return true;
    }

    /// <summary>Frees the connection of a request that has ended.</summary>
    /// <returns>The waiting calls, if the request got no response. They fail with it, so that they go to the broker's
    /// successor and do not wait for another timeout.</returns>
    public TCall[] Release(int connection, bool hasResponse)
    {
        _isBusy[connection] = false;
        if (hasResponse)
        {
            return [];
        }

        TCall[] failed = [.. _waiting];
        _waiting.Clear();
        return failed;
    }
}
