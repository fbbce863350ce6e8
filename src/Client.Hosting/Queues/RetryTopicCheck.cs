using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Creates the missing retry and dead letter topics of a queue worker, and finds those that it may use. Not
/// thread-safe.</summary>
internal sealed class RetryTopicCheck(
    KafkaAdmin admin, ClientOptions client, QueueWorkerOptions options, ILogger logger)
{
    /// <summary>The least number of partitions of a new retry topic. Each has one reader, and an outage can move the
    /// whole backlog there, so this many instances share that work.</summary>
    public const int FleetPartitions = 32;

    private string? _unusableTopic;

    /// <summary>The topics that the options name.</summary>
    public RetryTopics Configured { get; } = options.RetryTopicsOf(client, options.Topics);

    /// <summary>The error for which a topic was not usable at the last check, or null.</summary>
    public KafkaException? Cause { get; private set; }

    private string RetryGroup => Configured.Options.Consumer.GroupId!;

    /// <summary>True if an error lasts until someone changes the cluster.</summary>
    public static bool IsRefusal(KafkaException error) => !error.IsTransient
        || error.Code is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed;

    /// <param name="named">The dead letter topic of the group, or null.</param>
    /// <param name="isAvoided">True if the worker must not use that topic.</param>
    /// <returns>Null while no source topic exists.</returns>
    public async Task<UsableTopics?> PrepareAsync(string? named, bool isAvoided, CancellationToken cancellation)
    {
        string[] names = [.. options.Topics.Union(UsableTopics.TargetsOf(Configured))];
        var rights = await admin.Acls.AllowedOnTopicsAsync(named is null ? names : names.Union([named]), cancellation);
        string[] sources = [.. options.Topics.Where(topic => rights[topic].IsOk)];
        if (sources.Length == 0)
        {
            return null;
        }

        if (!(await admin.Acls.AllowedOnGroupAsync(RetryGroup, cancellation)).Contains(AclOperation.Read))
        {
            throw new KafkaException(ErrorCode.GroupAuthorizationFailed, $"it may not read group '{RetryGroup}'");
        }

        bool usesNamed = named is not null && !isAvoided && Allows(rights[named], AclOperation.Write);
        RetryTopics wanted = options.RetryTopicsOf(client, sources, usesNamed ? named : null);
        UsableTopics usable = await CreateMissingAsync(wanted, rights, cancellation);
        if (!usesNamed && named is not null && named != _unusableTopic)
        {
            QueueLogMessages.DeadLetterTopicUnusable(
                logger, named, wanted.Group, wanted.Stages[sources[0]].DeadLetters);
        }

        _unusableTopic = usesNamed ? null : named;
        return usable;
    }

    /// <summary>Returns those of some topics that exist, and that the worker may read.</summary>
    public async Task<string[]> FindReadableAsync(IEnumerable<string> topics, CancellationToken cancellation)
    {
        var rights = await admin.Acls.AllowedOnTopicsAsync(topics, cancellation);
        return [.. rights.Keys.Where(topic => Allows(rights[topic], AclOperation.Read))];
    }

    /// <summary>Returns a problem if more instances read the retry topics than one of them has partitions.</summary>
    public async Task<string?> CheckPartitionsAsync(IEnumerable<string> topics, CancellationToken cancellation)
    {
        try
        {
            return await FindSmallTopicsAsync(topics, cancellation);
        }
        catch (KafkaException)
        {
            return null; // this is only advice, and the reader of the retries reports a group that does not work
        }
    }

    private static bool Allows(Outcome<IReadOnlySet<AclOperation>> rights, AclOperation operation) =>
        rights.IsOk && rights.Value.Contains(operation);

    private async Task<string?> FindSmallTopicsAsync(IEnumerable<string> topics, CancellationToken cancellation)
    {
        // During a rebalance, the group can still list an instance that has crashed.
        var groups = await admin.Groups.DescribeAsync([RetryGroup], GroupType.Classic, cancellation);
        if (groups[RetryGroup] is not { IsOk: true, Value: { State: "Stable", Members.Count: > 1 and int instances } })
        {
            return null;
        }

        var found = await admin.Topics.DescribeAsync(topics, cancellation);
        string[] small =
            [.. found.Where(it => it.Value.IsOk && it.Value.Value.Partitions.Count < instances).Select(it => it.Key)];
        return small.Length == 0
            ? null
            : $"has {instances} instances, but some get no retries, because a retry topic has fewer partitions. Run "
                + $"'kraftsharp topics alter {string.Join(' ', small.Order(StringComparer.Ordinal))} --partitions "
                + $"{Math.Max(FleetPartitions, 2 * instances)}'";
    }

    private async Task<UsableTopics> CreateMissingAsync(
        RetryTopics wanted, IReadOnlyDictionary<string, Outcome<IReadOnlySet<AclOperation>>> rights,
        CancellationToken cancellation)
    {
        string[] targets = UsableTopics.TargetsOf(wanted);
        KafkaException? failure = null;
        if (targets.Any(topic => !rights[topic].IsOk))
        {
            failure = await TryCreateAsync(wanted, FleetPartitions, cancellation);
            rights = await admin.Acls.AllowedOnTopicsAsync(targets, cancellation);
        }

        // A topic that was just created can still be unknown to the broker that answers.
        foreach (string topic in targets.Where(topic => failure is null && !IsForbidden(topic)))
        {
            rights[topic].ThrowIfFailed();
        }

        UsableTopics usable = new(wanted, targets.Where(IsUsable).ToHashSet());

        // Without a retry topic or the dead letter topic, a job must wait. So check again if the failure will pass.
        bool keepsAllJobs = usable.CanRetryAll() && targets.All(topic => wanted.IsRetryTopic(topic) || IsUsable(topic));
        if (failure is not null && !IsRefusal(failure) && !keepsAllJobs)
        {
            throw failure;
        }

        Cause = targets.FirstOrDefault(topic => !IsUsable(topic)) is { } lacking
            ? failure ?? new(ErrorCode.TopicAuthorizationFailed, $"it lacks a right on topic '{lacking}'")
            : null;
        return usable;

        bool IsForbidden(string topic) => rights[topic].Error == ErrorCode.TopicAuthorizationFailed;

        bool IsUsable(string topic) => Allows(rights[topic], AclOperation.Write)
            && (!wanted.IsRetryTopic(topic) || Allows(rights[topic], AclOperation.Read));
    }

    /// <returns>The error if a topic was not created. The others exist then.</returns>
    private async Task<KafkaException?> TryCreateAsync(
        RetryTopics wanted, int partitions, CancellationToken cancellation)
    {
        try
        {
            RetryTopicSetup setup = new(wanted, logger) { MinRetryPartitions = partitions };
            await setup.CreateMissingAsync(cancellation);
            return null;
        }
        catch (KafkaException error) when (
            error.Code is ErrorCode.PolicyViolation or ErrorCode.InvalidPartitions && partitions > 1)
        {
            // A cluster that limits its partitions may still allow as many as the source has.
            return await TryCreateAsync(wanted, partitions: 1, cancellation);
        }
        catch (KafkaException error)
        {
            return error;
        }
    }
}
