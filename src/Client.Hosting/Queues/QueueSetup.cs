using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads the settings of a queue worker's group, creates its retry and dead letter topics, and checks its
/// rights for them. It repeats that regularly, so a new ACL or setting needs no restart. Thread-safe.</summary>
internal sealed class QueueSetup(KafkaAdmin admin, ClientOptions client, QueueWorkerOptions options, ServiceState state)
{
    // After the list of RetryDelays was shortened, jobs can still wait in the retry topics beyond its end.
    private const int SpareTopics = 10;
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    private readonly string _group = options.ShareConsumer.GroupId;
    private readonly RetryTopics _configured = options.RetryTopicsOf(client, options.Topics);
    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string[]> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _mayReadSettings = true;
    private string? _unusableTopic;
    private volatile string? _refusingTopic;

    // The sources whose topics exist, and the dead letter topic in use. Null before the first successful check.
    private volatile RetryTopics? _usable;

    public RetryTopics Topics { get; } = options.RetryTopicsOf(client, options.Topics, spare: SpareTopics);

    public ShareGroupSettings Group { get; private set; } = new();

    /// <summary>The reason why the worker may not copy jobs, or null.</summary>
    public string? Refusal { get; private set; }

    public Task FirstCheck => _checked.Task;

    /// <summary>Completes with the retry topics to read, when the worker may use them for the first time.</summary>
    public Task<string[]> Ready => _ready.Task;

    /// <param name="topic">A source topic, or one of its retry topics.</param>
    public string DeadLetterTopicOf(string topic) =>
        _usable!.Options.DeadLetterTopic ?? Topics.Stages[topic].DeadLetters;

    /// <summary>Stops using the group's dead letter topic after it has refused a job, as a compacted topic does with a
    /// job without a key. Waits until the worker's own topic exists.</summary>
    public async Task AvoidAsync(string named, Job job)
    {
        _refusingTopic = named;
        while (_usable!.Options.DeadLetterTopic == named)
        {
            await Task.Delay(Backoff, job.Expired);
        }
    }

    /// <summary>Waits until the job's topics exist, and returns false if the cluster refuses them.</summary>
    public async Task<bool> CanCopyAsync(Job job)
    {
        while (!job.IsFromRetryTopic && Refusal is null && _usable?.Stages.ContainsKey(job.Record.Topic) != true)
        {
            await Task.Delay(Backoff, job.Expired);
        }

        return job.IsFromRetryTopic || Refusal is null;
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            try
            {
                await ReadSettingsAsync(stopping);
                if (await PrepareTopicsAsync(stopping) is { } usable)
                {
                    (_usable, Refusal) = (usable, null);
                    _ready.TrySetResult(Ready.IsCompleted ? [] : await FindRetryTopicsAsync(stopping));
                }

                state.EndWait(this);
            }
            catch (KafkaException error) when (
                !error.IsTransient
                || error.Code is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed)
            {
                Refuse(error);
            }
            catch (KafkaException error)
            {
                if (_usable is null && Refusal is null)
                {
                    state.BeginWait(this, $"cannot prepare its retry topics: {error.Message}");
                }
            }

            _checked.TrySetResult();
            await Task.Delay(_usable is null && Refusal is null ? Backoff : options.CheckPeriod, stopping);
        }
    }

    private static bool Allows(Outcome<IReadOnlySet<AclOperation>> rights, AclOperation operation) =>
        rights.IsOk && rights.Value.Contains(operation);

    private void Refuse(KafkaException error)
    {
        string prefixes = string.Join(", ", options.Topics.Select(topic => $"'{Topics.PrefixOf(topic)}'"));
        string refusal = $"cannot use its retry topics, so the broker gives up a job after {Group.Attempts} attempts: "
            + $"{error.Message.TrimEnd('.')}. It needs the ACLs CREATE, READ and WRITE on the topics with the prefix "
            + $"{prefixes}, and READ on the group '{Topics.Options.Consumer.GroupId}'";
        if (Refusal is null)
        {
            QueueLogMessages.Refused(state.Logger, _group, refusal);
        }

        Refusal = refusal;
        state.EndWait(this);
    }

    /// <returns>Null while no source topic exists.</returns>
    private async Task<RetryTopics?> PrepareTopicsAsync(CancellationToken cancellation)
    {
        string? named = Group.DeadLetterTopic;
        IEnumerable<string> names = _configured.Stages.Keys.Union(_configured.Stages.Values.Select(it => it.Next));
        var rights = await admin.Acls.AllowedOnTopicsAsync(named is null ? names : names.Union([named]), cancellation);
        string[] sources = [.. options.Topics.Where(topic => rights[topic].IsOk)];
        if (sources.Length == 0)
        {
            return null;
        }

        string retryGroup = Topics.Options.Consumer.GroupId!;
        if (!(await admin.Acls.AllowedOnGroupAsync(retryGroup, cancellation)).Contains(AclOperation.Read))
        {
            throw new KafkaException(ErrorCode.GroupAuthorizationFailed, $"it may not read group '{retryGroup}'");
        }

        bool isUsable = named is not null && named != _refusingTopic && !Topics.Stages.ContainsKey(named)
            && Allows(rights[named], AclOperation.Write);
        RetryTopics wanted = options.RetryTopicsOf(client, sources, isUsable ? named : null);
        string[] targets = [.. wanted.Stages.Values.Select(stage => stage.Next).Distinct()];
        if (targets.Any(topic => !rights[topic].IsOk))
        {
            await new RetryTopicSetup(wanted, state.Logger).CreateMissingAsync(cancellation);
            rights = await admin.Acls.AllowedOnTopicsAsync(targets, cancellation);
        }

        foreach (string topic in targets)
        {
            rights[topic].ThrowIfFailed();
            if (!Allows(rights[topic], AclOperation.Write)
                || (wanted.Stages.ContainsKey(topic) && !Allows(rights[topic], AclOperation.Read)))
            {
                throw new KafkaException(ErrorCode.TopicAuthorizationFailed, $"it lacks a right on topic '{topic}'");
            }
        }

        if (!isUsable && named is not null && named != _unusableTopic)
        {
            QueueLogMessages.DeadLetterTopicUnusable(
                state.Logger, named, _group, wanted.Stages[sources[0]].DeadLetters);
        }

        _unusableTopic = isUsable ? null : named;
        return wanted;
    }

    private async Task<string[]> FindRetryTopicsAsync(CancellationToken cancellation)
    {
        var spare =
            await admin.Acls.AllowedOnTopicsAsync(Topics.Stages.Keys.Except(_configured.Stages.Keys), cancellation);
        return
        [
            .. _configured.Stages.Keys.Except(options.Topics),
            .. spare.Keys.Where(topic => Allows(spare[topic], AclOperation.Read)),
        ];
    }

    private async Task ReadSettingsAsync(CancellationToken cancellation)
    {
        ShareGroupSettings before = Group;
        try
        {
            Group = _mayReadSettings
                ? ShareGroupSettings.From(await admin.Configs.DescribeAsync(ConfigResource.Group(_group), cancellation))
                : before;
        }
        catch (KafkaException error) when (error.Code is ErrorCode.GroupAuthorizationFailed or ErrorCode.InvalidRequest)
        {
            _mayReadSettings = false;
            QueueLogMessages.SettingsUnknown(state.Logger, _group, error.Message);
        }

        if (Group.StartsAtEnd && !before.StartsAtEnd && await IsNewGroupAsync(cancellation))
        {
            QueueLogMessages.StartsAtEnd(state.Logger, _group);
        }
    }

    private async Task<bool> IsNewGroupAsync(CancellationToken cancellation)
    {
        try
        {
            var offsets = await admin.ShareGroups.ListOffsetsAsync(_group, cancellation: cancellation);
            return options.Topics.Except(offsets.Where(it => !it.Value.IsOk || it.Value.Value.StartOffset >= 0)
                .Select(it => it.Key.Topic)).Any();
        }
        catch (KafkaException)
        {
            return true; // a group that does not exist is new, and so, probably, is one whose coordinator is not ready
        }
    }
}
