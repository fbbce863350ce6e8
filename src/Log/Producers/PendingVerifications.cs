namespace KRaftSharp.Log.Producers;

/// <summary>
/// Produce requests being verified with the transaction coordinator (KIP-890). A marker of the transaction or a record
/// of the producer invalidates a verification. A late request therefore never opens a transaction that the coordinator
/// does not know.
/// </summary>
/// <remarks>On the log owner's strand.</remarks>
internal sealed class PendingVerifications
{
    private readonly Dictionary<long, Verification> _pending = [];
    private long _lastToken;

    /// <summary>Starts or joins a verification and returns the token for the append.</summary>
    /// <param name="bumpsEpoch">The producer gets a new epoch with each transaction.</param>
    public long Start(long producerId, short epoch, int firstSequence, bool bumpsEpoch, long nowMs)
    {
        if (!_pending.TryGetValue(producerId, out Verification? known) || known.Epoch < epoch)
        {
            // Keep the first request's BumpsEpoch while any verification is pending.
            known = new Verification(
                ++_lastToken, epoch, firstSequence, known?.BumpsEpoch ?? bumpsEpoch, nowMs);
            _pending[producerId] = known;
        }
        else if (known.Epoch == epoch && firstSequence < known.LowestSequence)
        {
            known = known with { LowestSequence = firstSequence };
            _pending[producerId] = known;
        }

        return known.Token;
    }

    public bool IsCurrent(long producerId, long token) =>
        token > 0 && _pending.TryGetValue(producerId, out Verification? known) && known.Token == token;

    /// <summary>True if a pending verification of the producer has a lower sequence.</summary>
    public bool IsBehind(long producerId, int firstSequence) =>
        _pending.TryGetValue(producerId, out Verification? known) && firstSequence > known.LowestSequence;

    public bool BumpsEpochs(long producerId) =>
        _pending.TryGetValue(producerId, out Verification? known) && known.BumpsEpoch;

    /// <param name="lastEpoch">The verification of a later epoch is kept.</param>
    public void Remove(long producerId, short lastEpoch = short.MaxValue)
    {
        if (_pending.Count > 0 && _pending.TryGetValue(producerId, out Verification? known)
            && known.Epoch <= lastEpoch)
        {
            _pending.Remove(producerId);
        }
    }

    public void RemoveExpired(long nowMs, long expirationMs)
    {
        foreach ((long producerId, Verification known) in _pending.ToList())
        {
            if (nowMs - known.StartedMs >= expirationMs)
            {
                _pending.Remove(producerId);
            }
        }
    }

    private sealed record Verification(long Token, short Epoch, int LowestSequence, bool BumpsEpoch, long StartedMs);
}
