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

    /// <summary>The limit of <see cref="CallSize.Bytes"/> for a request with several calls: 3,072 entries with names of
    /// usual length. The limit is needed because a receiver refuses a request that needs more than a twelfth of its
    /// heap, and each retry would combine the calls in the same way. A single call above the limit is sent
    /// alone.</summary>
    public const int MaxBytes = 768 * 1024;

    private readonly bool[] _isBusy = new bool[Connections];
    private readonly HashSet<TKey> _keys = [];
    private readonly List<(TCall Call, CallSize Size)> _waiting = [];

    public void Add(TCall call, CallSize size) => _waiting.Add((call, size));

    public void RemoveAll(Predicate<TCall> isObsolete) => _waiting.RemoveAll(one => isObsolete(one.Call));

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
        CallSize taken = default;
        (int seen, int kept) = (0, 0);
        for (; seen < _waiting.Count; seen++)
        {
            (TCall call, CallSize size) = _waiting[seen];
            if (calls.Count > 0 && taken.Plus(size).Bytes > MaxBytes)
            {
                break;
            }

            if (_keys.Add(keyOf(call)))
            {
                calls.Add(call);
                taken = taken.Plus(size);
            }
            else
            {
                _waiting[kept++] = (call, size);
            }
        }

        _waiting.RemoveRange(kept, seen - kept);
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

        TCall[] failed = [.. _waiting.Select(static one => one.Call)];
        _waiting.Clear();
        return failed;
    }
}
