using KRaftSharp.Cli.Output;
using KRaftSharp.Mirror.Commands;

namespace KRaftSharp.Cli.Mirrors;

/// <summary>
/// Estimates from a series of status reports when a mirror will have caught up. It uses the rate at which the lag
/// falls, so it allows for the records that producers still write to the source.
/// </summary>
internal sealed class CopyProgress
{
    private const int MaxSamples = 15;

    // Under load the lag is seldom 0. So a topic also counts as caught up if its copy was complete less than this time
    // ago.
    private const long CaughtUpMs = 1000;

    // A mirror needs up to this time to copy new topics and group offsets. Its errors can be only about those, so they
    // do not end the watch before this time is over.
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(10);

    private readonly Queue<(TimeSpan Time, long Lag)> _samples = [];

    /// <summary>The copied part, from 0 to 1.</summary>
    public double Part { get; private set; }

    public string Words { get; private set; } = "";

    public bool IsDone { get; private set; }

    /// <summary>True if the copy would be incomplete even without lag: the mirror has errors, no topic, or a stopped
    /// one.</summary>
    public bool IsIncomplete { get; private set; }

    /// <param name="hasErrors">True if a mirror has errors besides the states of its topics.</param>
    public void Add(TimeSpan time, List<TopicStatus> topics, bool hasErrors = false)
    {
        List<TopicStatus> active = topics.FindAll(one => one.State is TopicStates.Mirroring or TopicStates.Unreachable);
        (long lag, long copied) = (active.Sum(one => one.Lag), active.Sum(one => one.Copied));
        bool isReachable = active.TrueForAll(topic => topic.State == TopicStates.Mirroring);
        if (active.Exists(topic => topic.Lag == TopicStatus.UnknownLag))
        {
            // The lag of a topic is unknown, so the sum is too small. As a sample, it would spoil the next estimates
            // too.
            string cause = isReachable ? "" : ": the source is unreachable";
            (IsDone, Words) = (false, $"copied {Quantities.Count(copied)} offsets, lag and time left unknown{cause}");
            return;
        }

        _samples.Enqueue((time, lag));
        (TimeSpan Time, long Lag) first = _samples.Count > MaxSamples ? _samples.Dequeue() : _samples.Peek();
        double rate = time > first.Time ? (first.Lag - lag) / (time - first.Time).TotalSeconds : 0;
        IsDone = isReachable && active.TrueForAll(
            topic => topic.Lag == 0 || (topic.LagAgeMs < CaughtUpMs && _samples.Count > 2));
        string[] stopped = [.. topics.Where(one => one.State == TopicStates.Stopped).Select(one => one.Topic)];
        IsIncomplete = hasErrors || topics.Count == 0 || stopped.Length > 0;
        Part = (IsDone && topics.Count > 0 ? 1 : (double)copied / Math.Max(copied + lag, 1))
            * (1 - ((double)stopped.Length / Math.Max(active.Count + stopped.Length, 1)));
        string outlook = rate switch
        {
            _ when active.Count == 0 => "no topic is being copied",
            _ when IsDone && stopped.Length > 0 => $"but these topics are stopped: {string.Join(", ", stopped)}",
            _ when IsDone && hasErrors => "but the mirror has errors",
            _ when IsDone => "caught up",
            _ when !isReachable => "the source is unreachable",
            > 0 => $"{Quantities.Count(rate)}/s, {Quantities.Duration(TimeLeft(lag, rate))} left",
            _ => "time left unknown",
        };
        Words = $"copied {Quantities.Count(copied)} offsets, lag {Quantities.Count(lag)}, {outlook}";
        IsDone &= !hasErrors || stopped.Length > 0 || time >= RoundTime;
    }

    private static TimeSpan TimeLeft(long lag, double rate) => TimeSpan.FromSeconds(Math.Min(lag / rate, int.MaxValue));
}
