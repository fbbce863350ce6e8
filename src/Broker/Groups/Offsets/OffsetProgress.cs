namespace KRaftSharp.Broker.Groups.Offsets;

/// <summary>Counts how many records a group has consumed of one partition, without the jumps of resets. It only informs
/// operators.</summary>
/// <remarks>
/// <para>The console shows how fast a group reads. A reset from offset 100 to 1,000,000 is the same request as a
/// commit, but must not look like a million consumed records. So a step forward counts if it is known to come from a
/// consumer, and never if it is known to be a reset.</para>
/// <para>A consumer that assigns its partitions itself commits just as an admin client does. Such steps count from the
/// third in a row, if they are at most a minute apart. See "The rate of a group" in docs/internals/groups.md.</para>
/// </remarks>
/// <param name="Consumed">The sum of the steps that count as consumption.</param>
/// <param name="MovedMs">The time of the last step in either direction.</param>
/// <param name="Series">The number of recent steps forward whose origin is unknown.</param>
internal readonly record struct OffsetProgress(long Consumed, long MovedMs, int Series = 0)
{
    private const int MinSeries = 3;
    private const int ResetFollows = -1;
    private const long MaxPauseMs = 60_000;

    public OffsetProgress BeforeReset() => this with { Series = ResetFollows };

    /// <param name="isOfConsumer">True if the commit is known to come from a consumer.</param>
    public OffsetProgress After(long step, long timeMs, bool isOfConsumer)
    {
        if (step == 0)
        {
            return this with { Series = Math.Max(0, Series) };
        }

        if (step < 0 || Series == ResetFollows)
        {
            return new OffsetProgress(Consumed, timeMs);
        }

        if (isOfConsumer)
        {
            return new OffsetProgress(Consumed + step, timeMs);
        }

        int series = timeMs - MovedMs <= MaxPauseMs ? Math.Min(Series + 1, MinSeries) : 1;
        return new OffsetProgress(series == MinSeries ? Consumed + step : Consumed, timeMs, series);
    }
}
