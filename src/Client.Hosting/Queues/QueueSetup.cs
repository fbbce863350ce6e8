using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads the settings of a queue worker's group, and knows which of its retry and dead letter topics it can
/// use. It repeats its checks regularly, so a new ACL, topic or setting needs no restart. Thread-safe.</summary>
internal sealed class QueueSetup(
    KafkaAdmin admin, ClientOptions client, QueueWorkerOptions options, TimeProvider time, ServiceState state)
{
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    private readonly string _group = options.ShareConsumer.GroupId;
    private readonly RetryTopicCheck _check = new(admin, client, options, state.Logger);
    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _mayReadSettings = true;
    private volatile bool _isRefused;
    private volatile bool _hasStart;
    private volatile string? _refusingTopic;
    private volatile string? _topicProblem;
    private volatile string? _partitionProblem;
    private volatile string[] _readable = [];

    // Null until a check has a result.
    private volatile UsableTopics? _usable;

    public RetryTopics Topics { get; } = options.RetryTopicsOf(client, options.Topics, time: time);

    public ShareGroupSettings Group { get; private set; } = new();

    /// <summary>What an operator has to fix, as the end of a sentence about the worker.</summary>
    public IEnumerable<string> Problems => ((string?[])[_topicProblem, _partitionProblem]).OfType<string>();

    public Task FirstCheck => _checked.Task;

    /// <summary>Completes when <see cref="Readable"/> has a topic.</summary>
    public Task Ready => _ready.Task;

    /// <summary>The retry topics to read.</summary>
    public IReadOnlyList<string> Readable => _readable;

    /// <summary>True if a check has found that the worker can use none of the retry topics of a source. It must then
    /// acquire no job. It could keep a failed one only until its stop, and the broker drops a job after a few of those.
    /// </summary>
    /// <remarks>A new group must fetch all the same. The broker chooses its start at the first fetch, and a group that
    /// begins at the end would skip all jobs that are sent until then.</remarks>
    public bool MustWait => _isRefused && _hasStart;

    /// <summary>Waits until the worker has a topic to which it can copy a job, and returns it. A job from a retry topic
    /// gets the topic that it needs at once, and its copy waits until that works.</summary>
    /// <param name="number">The number of the retry topic; null for the dead letter topic.</param>
    public async Task<string> FindTargetAsync(Job job, int? number, CancellationToken cancellation)
    {
        string? topic;
        while ((topic = FindTarget(job, number)) is null)
        {
            await Task.Delay(Backoff, cancellation);
        }

        return topic;
    }

    public string RetryTopicOf(Job job, int number) => RetryNames.RetryTopic(SourceOf(job), _group, number);

    public string OwnDeadLetterTopicOf(Job job) => Topics.Stages[job.Record.Topic].DeadLetters;

    /// <summary>Stops using the group's dead letter topic after it has refused a job, as a compacted topic does with a
    /// job without a key. Waits until the worker has tried to create its own topic.</summary>
    public async Task AvoidAsync(string named, Job job)
    {
        _refusingTopic = named;
        while (_usable!.Wanted.Options.DeadLetterTopic == named)
        {
            await Task.Delay(Backoff, job.Expired);
        }
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            try
            {
                await ReadSettingsAsync(stopping);
                await CheckTopicsAsync(stopping);
                state.EndWait(this);
            }
            catch (KafkaException error) when (RetryTopicCheck.IsRefusal(error))
            {
                Adopt(new(_usable?.Wanted ?? _check.Configured, new HashSet<string>()), error);
                state.EndWait(this);
            }
            catch (KafkaException error)
            {
                if (_usable is null)
                {
                    state.BeginWait(this, $"cannot prepare its retry topics: {error.Message}");
                }
            }

            _hasStart = _hasStart || (_isRefused && options.Topics.Intersect(await StartedAsync(stopping)).Any());
            _checked.TrySetResult();
            await Task.Delay(_usable is null ? Backoff : options.CheckPeriod, stopping);
        }
    }

    // A record that someone else has written to a retry topic is a job of that topic's source.
    private string SourceOf(Job job) => Topics.Stages[job.Record.Topic].Source;

    private string? FindTarget(Job job, int? number)
    {
        if (_usable is not { } usable)
        {
            return null;
        }

        if (number is { } retry)
        {
            string? needed = job.IsFromRetryTopic ? RetryTopicOf(job, retry) : null;
            return usable.NearestRetryTopic(SourceOf(job), retry) ?? needed;
        }

        string letters = usable.Wanted.Options.DeadLetterTopic ?? OwnDeadLetterTopicOf(job);
        return job.IsFromRetryTopic || usable.Names.Contains(letters) ? letters : null;
    }

    private async Task CheckTopicsAsync(CancellationToken cancellation)
    {
        string? named = Group.DeadLetterTopic;
        bool isAvoided = named is not null && (named == _refusingTopic || Topics.Stages.ContainsKey(named));
        if (await _check.PrepareAsync(named, isAvoided, cancellation) is not { } usable)
        {
            return;
        }

        Adopt(usable, _check.Cause);
        string[] inUse = [.. usable.Names.Where(Topics.IsRetryTopic)];
        if (inUse.Length == 0)
        {
            return;
        }

        // A topic is never dropped from the list, because it may hold jobs. The consumer reports why it cannot read.
        if (Ready.IsCompleted)
        {
            _readable = [.. _readable.Union(inUse)];
            _partitionProblem = Report(_partitionProblem, await _check.CheckPartitionsAsync(inUse, cancellation));
            return;
        }

        string[] all = await _check.FindReadableAsync(Topics.Stages.Keys.Where(Topics.IsRetryTopic), cancellation);
        _readable = [.. inUse.Union(all)];
        _ready.SetResult();
    }

    /// <param name="cause">Null if the worker can use all its topics.</param>
    private void Adopt(UsableTopics usable, KafkaException? cause)
    {
        _usable = usable;
        _isRefused = !usable.CanRetryAll();
        string? problem = cause is null ? null : Describe(usable, cause.Message.TrimEnd('.'));
        _topicProblem = Report(_topicProblem, problem);
    }

    private string Describe(UsableTopics usable, string cause)
    {
        if (!_isRefused)
        {
            string[] missing = [.. UsableTopics.TargetsOf(usable.Wanted).Except(usable.Names)];
            string effect = missing.All(Topics.IsRetryTopic)
                ? "and goes on with its other retry topics"
                : "so a job that should become a dead letter waits, and holds back its partition";
            return $"cannot use {string.Join(", ", missing.Select(topic => $"'{topic}'"))}, {effect}: {cause}. "
                + "Create each missing topic, and allow the worker to READ and WRITE it";
        }

        string prefixes = string.Join(", ", options.Topics.Select(topic => $"'{Topics.PrefixOf(topic)}'"));
        return "cannot use its retry topics, so it takes no jobs, because the broker could drop one that fails: "
            + $"{cause}. It needs the ACLs CREATE, READ and WRITE on the topics with the prefix "
            + $"{prefixes}, and READ on the group '{Topics.Options.Consumer.GroupId}'";
    }

    /// <summary>Logs a problem if it is new, and returns it.</summary>
    private string? Report(string? before, string? problem)
    {
        if (problem is not null && problem != before)
        {
            QueueLogMessages.Refused(state.Logger, _group, problem);
        }

        return problem;
    }

    private async Task ReadSettingsAsync(CancellationToken cancellation)
    {
        ShareGroupSettings before = Group;
        try
        {
            if (_mayReadSettings)
            {
                var configs = await admin.Configs.DescribeAsync(ConfigResource.Group(_group), cancellation);
                Group = ShareGroupSettings.From(configs);
            }
        }
        catch (KafkaException error) when (error.Code is ErrorCode.GroupAuthorizationFailed or ErrorCode.InvalidRequest)
        {
            _mayReadSettings = false;
            QueueLogMessages.SettingsUnknown(state.Logger, _group, error.Message);
        }

        if (Group.StartsAtEnd && !before.StartsAtEnd && options.Topics.Except(await StartedAsync(cancellation)).Any())
        {
            QueueLogMessages.StartsAtEnd(state.Logger, _group);
        }
    }

    /// <summary>Returns the topics for which the group has a start offset.</summary>
    private async Task<IEnumerable<string>> StartedAsync(CancellationToken cancellation)
    {
        try
        {
            var offsets = await admin.ShareGroups.ListOffsetsAsync(_group, cancellation: cancellation);
            return offsets.Where(it => !it.Value.IsOk || it.Value.Value.StartOffset >= 0).Select(it => it.Key.Topic);
        }
        catch (KafkaException)
        {
            return []; // a group that does not exist is new, and so, probably, is one whose coordinator is not ready
        }
    }
}
