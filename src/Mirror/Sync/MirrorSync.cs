using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Copies what a mirror needs beside the records: new topics and partitions, configs, group offsets and ACLs.
/// Thread-safe.</summary>
/// <remarks>Kafka has no request for what has changed. So the sync works in rounds, each of which compares the source
/// with this cluster and writes the differences. <see cref="GroupSchedule"/> and <see cref="Rotation"/> keep a round
/// short in a large cluster. What the sync keeps between rounds only saves requests, so another broker can take over at
/// any moment. See docs/internals/mirror.md.</remarks>
/// <param name="readLogin">May open files.</param>
internal sealed partial class MirrorSync(
    KafkaNode node, MirrorDefinition mirror, Func<SourceOptions> readLogin, TimeProvider time, ILogger logger)
    : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PlanInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan TurnPoll = TimeSpan.FromMilliseconds(10);

    public static readonly ConditionKind Failing = new(
        "mirror-sync-failing", "A mirror cannot finish its rounds",
        "Read the server log of that node. 'kraftsharp mirror status NAME' may be out of date.")
    {
        ExplainedBy = [HealthCodes.MirrorIncomplete, HealthCodes.MirrorUnreachable, HealthCodes.NoController],
    };

    private readonly TaskCompletionSource _firstRound = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly LocalCluster _local = new(node);
    private readonly Dictionary<string, MirrorException> _errors = [];
    private readonly GroupSchedule _groups = new();
    private long _rounds;
    private long _progressAtMs = long.MinValue;
    private TopicPattern? _pattern;
    private SourceReader? _source;
    private volatile MirrorException? _lastError;
    private volatile bool _hasEnded;

    public MirrorDefinition Mirror => mirror;

    public Task FirstRound => _firstRound.Task;

    /// <summary>The error of the last round, unless waiting can mend it.</summary>
    public MirrorException? Obstacle => _lastError is { } error && !ErrorCodes.IsRetriable(error.Error) ? error : null;

    /// <summary>The monotonic time at which the source has last sent a part of its topics or groups.</summary>
    public long ProgressAtMs => Volatile.Read(ref _progressAtMs);

    /// <summary>Runs rounds until this is disposed or the mirror has ended.</summary>
    public async Task RunAsync()
    {
        await Task.Yield();
        long planned = time.GetTimestamp();
        try
        {
            while ((await RoundAsync(null, isLast: false, _stopping.Token)).HasRun)
            {
                _firstRound.TrySetResult();
                if (time.GetElapsedTime(planned) >= PlanInterval && _lastError is null)
                {
                    planned = time.GetTimestamp();
                    await TryAsync("plan", StorePlanAsync);
                }

                await Task.Delay(Pause, time, _stopping.Token);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // Another broker continues, or the mirror is deleted.
        }

        _hasEnded = true;
        _firstRound.TrySetResult();
        await _turn.WaitAsync();
        await CloseAsync();
        _turn.Release();
    }

    /// <summary>Runs a round for a promotion. No earlier round can then overwrite its offsets.</summary>
    /// <param name="isLast">False while the copies catch up. The groups need not be complete then.</param>
    /// <exception cref="MirrorException">The round is incomplete. Only POLICY_VIOLATION is final.</exception>
    public async Task CompleteAsync(Func<string, bool> promoted, bool isLast, CancellationToken cancellation)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stopping.Token);
        try
        {
            if (await RoundAsync(promoted, isLast, either.Token) is (true, { } error))
            {
                throw error.ForPromotion();
            }
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            throw TimedOut();
        }
    }

    /// <summary>Reads both clusters for a plan. It does not wait for a round.</summary>
    /// <param name="promoted">Null for all topics.</param>
    /// <exception cref="MirrorException">A cluster does not respond.</exception>
    public async Task<(Original Original, Destination Here)> SurveyAsync(
        Func<string, bool>? promoted, CancellationToken cancellation)
    {
        (Original, Destination) facts = default;
        await ReadAsync(
            async round => facts = await new MirrorSurvey(round).ReadAsync(isNew: false), promoted, cancellation);
        return facts;
    }

    /// <summary>Runs a step that changes nothing, beside the rounds.</summary>
    /// <exception cref="MirrorException">The step has failed, or is cancelled.</exception>
    public async Task ReadAsync(
        Func<SyncRound, Task> step, Func<string, bool>? promoted, CancellationToken cancellation)
    {
        await using SourceReader source = OpenSource();
        try
        {
            await step(SyncRound.Of(node, mirror, source, cancellation) with { Promoted = promoted });
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw TimedOut();
        }
    }

    // The round may be on another thread, and must not continue on the caller's.
    public void Dispose() => _ = _stopping.CancelAsync();

    [LoggerMessage(5150, LogLevel.Warning, "mirror {Mirror}: {Warning}")]
    private static partial void LogWarning(ILogger logger, string mirror, string warning);

    private MirrorException TimedOut() => _lastError ?? new MirrorException(
        ErrorCode.RequestTimedOut,
        $"The source ({mirror.Servers}) did not respond in time. A distant or large one needs a longer --timeout-ms");

    private SourceReader OpenSource() =>
        new(readLogin()) { OnProgress = () => Volatile.Write(ref _progressAtMs, time.MonotonicMs()) };

    private async Task StorePlanAsync()
    {
        (Original original, Destination here) = await SurveyAsync(null, _stopping.Token);
        await MirrorGaps.StoreAsync(CopyPlan.Of(original, here), node, mirror.Name);
    }

    /// <summary>Runs no round if the mirror has ended.</summary>
    private async Task<(bool HasRun, MirrorException? Error)> RoundAsync(
        Func<string, bool>? promoted, bool isLast, CancellationToken cancellation)
    {
        // A wait of the semaphore with a token resumes through the thread pool, which a simulation cannot follow.
        while (!await _turn.WaitAsync(0, cancellation))
        {
            await Task.Delay(TurnPoll, time, cancellation);
        }

        try
        {
            MirrorNotes notes = new(node.Image.Mirrors, mirror.Name);
            if (notes.HasEnded)
            {
                return (false, null);
            }

            Dictionary<string, string> warnings = [];
            _rounds++;
            _lastError = await StepsAsync(notes, promoted, isLast, warnings, cancellation);
            await TryAsync("status", () => PublishAsync(notes, warnings));
            if (_lastError?.Error is ErrorCode.SaslAuthenticationFailed)
            {
                await CloseAsync(); // a provider of the node may have a new password
            }

            return (true, _lastError);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Returns the first error.</summary>
    private async Task<MirrorException?> StepsAsync(
        MirrorNotes notes, Func<string, bool>? promoted, bool isLast, Dictionary<string, string> warnings,
        CancellationToken cancellation)
    {
        MirrorException? topics = await StepAsync("topics", round => new TopicSync(round).RunAsync());
        if (topics is not null && ErrorCodes.IsRetriable(topics.Error))
        {
            return topics; // the other steps would wait for the same outage
        }

        MirrorException? groups = await StepAsync("groups", async round =>
        {
            GroupSync sync = isLast
                ? new(round, new GroupSchedule())
                : new(round with { Promoted = null, Rotation = new(_rounds) }, _groups);
            if (await sync.RunAsync() is { } moved)
            {
                warnings[MirrorNotes.MovedGroups] = moved;
            }
        });
        MirrorException? acls = mirror.CopiesAcls ? await StepAsync("acls", AclSync.RunAsync) : null;
        MirrorException? purges = await StepAsync("purges", PurgeSync.RunAsync);
        return topics ?? (promoted is null || isLast ? groups : null) ?? acls ?? purges;

        async Task<MirrorException?> StepAsync(string name, Func<SyncRound, Task> step)
        {
            MirrorException? error =
                await TryAsync(name, () => step(NewRound(notes, promoted, cancellation)));
            if (error is null)
            {
                _errors.Remove(name);
                return null;
            }

            // Each change of a warning is a record in the metadata log. So an outage gets a warning only in its second
            // round, and the text stays the same while it lasts.
            MirrorException? earlier = _errors.GetValueOrDefault(name);
            bool isOutage = ErrorCodes.IsRetriable(error.Error);
            _errors[name] = isOutage && earlier?.Error == error.Error ? earlier : error;
            if (!isOutage || earlier is not null)
            {
                warnings[name] = _errors[name].Message;
            }

            return error;
        }
    }

    private SyncRound NewRound(MirrorNotes notes, Func<string, bool>? promoted, CancellationToken cancellation) => new(
        node, mirror, _pattern ??= new TopicPattern(mirror.TopicPattern), _source ??= OpenSource(),
        _local, notes, cancellation)
    {
        Promoted = promoted,

        // After a failure, read all topics, because some may have missed their turn.
        Rotation = promoted is null && _rounds > 1 && !_errors.ContainsKey("topics") ? new(_rounds) : default,
    };

    private async Task PublishAsync(MirrorNotes notes, Dictionary<string, string> warnings)
    {
        string[] before = [.. notes.Of(MirrorNotes.Warning).Values];
        await notes.ReplaceAsync(node.Mirrors().Store, MirrorNotes.Warning, warnings);
        foreach (string warning in notes.Of(MirrorNotes.Warning).Values.Except(before))
        {
            LogWarning(logger, mirror.Name, warning);
        }
    }

    private async Task<MirrorException?> TryAsync(string name, Func<Task> step)
    {
        MirrorException? error = null;
        Exception? bug = null;
        try
        {
            await step();
        }
        catch (MirrorException failure)
        {
            error = failure;
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidDataException)
        {
            error = new MirrorException(ErrorCode.InvalidConfig, $"Broker {node.Config.NodeId}: {failure.Message}");
        }
        catch (Exception failure) when (failure is not (OperationCanceledException or InvariantViolationException))
        {
            bug = failure;
            error = new MirrorException(ErrorCode.UnknownServerError, $"See the log of broker {node.Config.NodeId}");
        }

        string subject = $"the {name} of mirror {mirror.Name}";
        node.Conditions.Report(Failing, subject, error is null ? null : new($"Cannot update {subject}: {error.Message}")
        {
            PatienceMs = bug is null ? null : 0,
            Error = bug,
            IsGone = () => _stopping.IsCancellationRequested || _hasEnded,
        });
        return error;
    }

    private async Task CloseAsync()
    {
        await (_source?.DisposeAsync() ?? default);
        _source = null;
    }
}
