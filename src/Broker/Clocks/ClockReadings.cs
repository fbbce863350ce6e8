using KRaftSharp.Broker.Peers;

namespace KRaftSharp.Broker.Clocks;

/// <summary>The clocks of the other nodes, and the rule that a majority confirms a clock, for the
/// <see cref="CheckedClock"/>. Immutable.</summary>
/// <remarks>With three nodes, a clock is confirmed if one other clock is within the allowed skew of it. A clock is kept
/// as its base: its time minus this node's monotonic time. So a jump of this node's wall clock shows at once, without a
/// new reading.</remarks>
internal sealed class ClockReadings
{
    // Five minutes. A node that is gone for good must not stop the retention of the others for good.
    private const int MaxSilentRounds = 150;

    private readonly (int Node, long BaseMs)[] _others;
    private readonly int _majority;
    private readonly long _maxSkewMs;
    private readonly long? _majorityBaseMs;

    /// <param name="unheard">The number of further nodes that count, but have not told their time yet.</param>
    public ClockReadings((int Node, long BaseMs)[] others, int unheard, long maxSkewMs)
    {
        _others = others;
        _majority = ((1 + others.Length + unheard) / 2) + 1;
        _maxSkewMs = maxSkewMs;
        _majorityBaseMs = others.Where(one => CountNear(others, one.BaseMs) >= _majority)
            .Min(static one => (long?)one.BaseMs);
    }

    /// <summary>Takes the nodes that count from the table of <see cref="PeerWatch"/>.</summary>
    public static ClockReadings Of(IEnumerable<PeerClock> table, long maxSkewMs)
    {
        PeerClock[] counted =
            [.. table.Where(static peer => peer is { SendsNoTime: false, SilentRounds: <= MaxSilentRounds })];
        (int, long)[] heard =
            [.. from peer in counted where peer.ClockBaseMs is not null select (peer.Node, peer.ClockBaseMs!.Value)];
        return new ClockReadings(heard, counted.Length - heard.Length, maxSkewMs);
    }

    public bool Confirms(long ownBaseMs) => 1 + CountNear(_others, ownBaseMs) >= _majority;

    /// <summary>Returns the time by which this node is behind a majority, or 0 if that is within the limit. It is
    /// negative for a clock that is ahead.</summary>
    public long LagOf(long ownBaseMs) =>
        _majorityBaseMs is { } baseMs && !IsNear(baseMs, ownBaseMs) ? baseMs - ownBaseMs : 0;

    /// <summary>Returns the clocks that lack a majority and differ from another one.</summary>
    public WrongClock[] FindWrong(int nodeId, long ownBaseMs)
    {
        (int Node, long BaseMs)[] all = [(nodeId, ownBaseMs), .. _others];
        return
        [
            .. from one in all
               where CountNear(all, one.BaseMs) < _majority
               from other in all.Where(far => !IsNear(far.BaseMs, one.BaseMs))
                   .OrderByDescending(far => CountNear(all, far.BaseMs)).Take(1)
               orderby one.Node
               select new WrongClock(one.Node, one.BaseMs - other.BaseMs, other.Node),
        ];
    }

    private int CountNear((int Node, long BaseMs)[] clocks, long baseMs)
    {
        int count = 0;
        foreach ((_, long otherMs) in clocks)
        {
            count += IsNear(otherMs, baseMs) ? 1 : 0;
        }

        return count;
    }

    private bool IsNear(long oneMs, long otherMs) => Math.Abs(oneMs - otherMs) <= _maxSkewMs;
}
