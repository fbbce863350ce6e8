using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The retry and dead letter topics that a queue worker has found at one check. Immutable.</summary>
/// <param name="Wanted">The topics for the sources that exist, with the dead letter topic in use.</param>
/// <param name="Names">Those that exist, and for which the worker has its rights.</param>
internal sealed record UsableTopics(RetryTopics Wanted, IReadOnlySet<string> Names)
{
    /// <summary>The topics to which the worker wants to copy jobs.</summary>
    public static string[] TargetsOf(RetryTopics wanted) =>
        [.. wanted.InUse.Select(topic => wanted.Stages[topic].Next).Distinct()];

    /// <summary>Returns true if each source has a retry topic that the worker can use.</summary>
    public bool CanRetryAll() => Wanted.Options.Topics.All(source => NearestRetryTopic(source, number: 1) is not null);

    /// <summary>Returns the retry topic with this number. If that is missing, it returns the next later one, or else
    /// the last earlier one. It returns null if the worker can use none.</summary>
    public string? NearestRetryTopic(string source, int number)
    {
        int count = Wanted.Options.Delays.Count;
        IEnumerable<int> later = Enumerable.Range(number, count - number + 1);
        IEnumerable<int> earlier = Enumerable.Range(1, number - 1).Reverse();
        return later.Concat(earlier).Select(it => RetryNames.RetryTopic(source, Wanted.Group, it))
            .FirstOrDefault(Names.Contains);
    }
}
