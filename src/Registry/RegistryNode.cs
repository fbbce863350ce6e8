using KRaftSharp.Registry.Api;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry;

/// <summary>The schema registry on one node. Thread-safe.</summary>
/// <remarks>A write is computed from the state at some offset, and the partition leader appends it only at exactly
/// that offset. So every write is based on all earlier ones, and no id can be given to two schemas.</remarks>
/// <param name="onSkipped">Receives the offset of each unreadable record, and the reason.</param>
public sealed class RegistryNode(
    ISchemaLog log, RegistryOptions options, TimeProvider time, Action<long, string> onSkipped)
{
    private const double ClockMargin = 1.2;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ReadWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstHintWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HintWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxWorkInTurn = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(20);

    private readonly StateLoader _loader = new(log, time, onSkipped);
    private readonly SchemaCache _cache = new(options.Limits.MaxCachedBytes);
    private readonly DecodeBuffers _buffers = new(options.Limits.MaxDecodedBytes);
    private Task _lastWrite = Task.CompletedTask;

    /// <summary>All routes, with * for an argument in a path.</summary>
    public static IEnumerable<(string Method, string Path)> Routes =>
        RouteTable.Routes.Select(route => (route.Method, "/" + route.Pattern));

    /// <summary>An estimate of the memory of the state.</summary>
    public long StoredBytes => _loader.Current?.Bytes ?? 0;

    /// <summary>An estimate of the memory of the parsed schemas that are kept for records.</summary>
    public long CachedBytes => _cache.Bytes;

    /// <summary>Returns the methods that the path of a request supports.</summary>
    public static string[] MethodsOf(string target)
    {
        string[] path = RegistryTarget.Parse(target).Path;
        return [.. RouteTable.Routes.Where(route => route.Matches(path)).Select(route => route.Method)];
    }

    /// <exception cref="OperationCanceledException">The caller is gone.</exception>
    public async ValueTask<RegistryResponse> HandleAsync(RegistryRequest request)
    {
        try
        {
            RegistryTarget target = RegistryTarget.Parse(request.Target);
            RegistryRoute route = RouteTable.Find(request.Method, target.Path);
            if (request.Allows?.Invoke(route.IsWrite) == false)
            {
                throw RegistryError.Forbidden.With("Forbidden");
            }

            if (request.Method is "POST" or "PUT" && !MediaTypes.CanRead(request.ContentType))
            {
                throw RegistryError.UnsupportedMediaType.With("HTTP 415 Unsupported Media Type");
            }

            string type = MediaTypes.Choose(request.Accept)
                ?? throw RegistryError.NotAcceptable.With("HTTP 406 Not Acceptable");
            request = request.ReadBody is { } read ? request with { Body = await read() } : request;
            if (request.CheckBody is { } check && (!request.Body.IsEmpty || (route.IsWrite && target.Query.Count > 0)))
            {
                await check(new RoutedBody(
                    request.Body, $"{route.Method} {route.Pattern}", route.ArgumentsOf(target.Path), route.IsWrite,
                    options.KeepsRuleSets));
            }

            RequestWork work = new(request.Budget);
            async ValueTask<Attempt> RunAsync(RegistryState state)
            {
                long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
                Attempt attempt = await work.RunAsync(limit => Attempt.Run(route, type, new RegistryCall(
                    request, target, route.ArgumentsOf(target.Path), new(state, options, nowMs, limit))));
                work.Keep(attempt.Bytes);
                return attempt;
            }

            // Try the recently loaded state first, which saves a read of the log. Skip that if the query names a
            // subject that this state lacks: the subject may be new in another context, where the same id stands for
            // another schema.
            if (route.IsStable && _loader.Recent(options.ReadLease) is { } recent
                && target.Query["subject"].All(recent.Subjects.ContainsKey)
                && (await RunAsync(recent)).Response is { Status: 200 } hit)
            {
                return hit;
            }

            return await ServeAsync(RunAsync, route.IsStable ? TimeSpan.Zero : ReadWait, work.Cancellation);
        }
        catch (RegistryException error)
        {
            return RegistryResponse.Of(error, request.Accept);
        }
    }

    /// <summary>Creates a decoder for the current schemas, or the last known ones if the log is unavailable.</summary>
    public async Task<RecordDecoder> CreateDecoderAsync()
    {
        bool isCurrent = await RefreshAsync() is null;
        return new(_loader.Current ?? new RegistryState(), _cache, _buffers, options.RuleOf) { IsCurrent = isCurrent };
    }

    /// <summary>Creates a validator that follows the loaded schemas. It never reads the log by itself.</summary>
    /// <param name="snapshot">Other schemas than the loaded ones.</param>
    public RecordValidator CreateValidator(SubjectRule rule, RecordChecks checks, RegistrySnapshot? snapshot = null) =>
        new(rule, checks, () => snapshot?.State ?? _loader.Current, _cache, options);

    /// <summary>Loads all that was committed before this call. Returns the error, or null on success.</summary>
    public async Task<Exception?> RefreshAsync(TimeSpan? wait = null)
    {
        try
        {
            Exception? error = await _loader.RefreshAsync().WaitAsync(wait ?? ReadWait, time);
            await Task.Yield(); // frees the loader for the next read
            return error;
        }
        catch (TimeoutException)
        {
            return new IOException("reading it takes too long");
        }
    }

    /// <summary>Returns the subject of a topic's keys or values with the type of its latest version, such as JSON, or
    /// null if there is none. The caller needs this only for a warning, so the method waits for the log only briefly,
    /// and then accepts the last known state.</summary>
    public async ValueTask<(string Subject, string Type)?> SubjectOfAsync(string topic, bool isKey)
    {
        if (_loader.Recent(options.ReadLease) is null)
        {
            await RefreshAsync(_loader.Current is null ? FirstHintWait : HintWait);
        }

        return _loader.Current is { } state && options.RuleOf(topic, isKey).SubjectIn(state, null) is { } subject
            && state.Latest(subject) is { } latest ? (subject, latest.Content.Type) : null;
    }

    /// <summary>Returns the subjects of a topic that has one for each type of record.</summary>
    public async Task<string[]> SubjectsOfTypesAsync(string topic, bool isKey)
    {
        await RefreshAsync(FirstHintWait);
        SubjectRule rule = options.RuleOf(topic, isKey);
        return [.. rule.SubjectsOfTypes(_loader.Current ?? new()).Order(StringComparer.Ordinal)];
    }

    /// <summary>Converts JSON in UTF-8 to the wire format of a schema.</summary>
    /// <param name="work">The same for all records that share one limit.</param>
    /// <exception cref="FormatException">The schema is unknown, or the JSON does not match it.</exception>
    public async Task<EncodedRecord> EncodeAsync(SchemaChoice choice, ReadOnlyMemory<byte> json, RequestWork work)
    {
        if (work.LongSteps > WorkLimit.RequestSteps)
        {
            throw new FormatException($"too complex: earlier records took more than {WorkLimit.RequestSteps} steps");
        }

        Exception? outage = await RefreshAsync();
        RegistryState state = _loader.Current ?? new RegistryState();
        EncodedRecord record = await work.RunAsync(limit =>
        {
            SchemaVersion version = Find(choice, new RegistryChange(state, options, 0, limit), outage);
            CachedSchema cached = _cache.Get(state, version, limit.Check);
            ParsedSchema schema = cached.Schema ?? throw new FormatException($"schema {version.Id}: {cached.Error}");
            JsonMap? latestRules = state.Latest(version.Subject)?.Content.RuleSet;
            if ((RuleSets.RefusalToWrite(version.Content.RuleSet) ?? RuleSets.RefusalToWrite(latestRules))
                is { } refusal)
            {
                throw new FormatException(refusal);
            }

            if (choice.IsImplied && SchemaCodec.DoubtOfMessage(schema, version.Subject) is { } doubt)
            {
                throw new FormatException($"{doubt}; choose one with protobuf_message");
            }

            byte[] prefix = SchemaCodec.PrefixOf(schema, version.Id, choice.Message);
            return new EncodedRecord(
                version.Id, version.Content.Type, version.Subject, version.Version,
                SchemaCodec.Encode(schema, json, prefix, choice.IdHeader, choice.IsKey, limit, checksUnits: true));
        });
        work.Keep(Attempt.CopiesOfRecords * (long)record.Bytes.Length);
        return record;
    }

    /// <param name="outage">The reason why the state may be outdated, so that "not found" could be wrong.</param>
    private static SchemaVersion Find(SchemaChoice choice, RegistryChange registry, Exception? outage)
    {
        try
        {
            return choice.Find(registry);
        }
        catch (Exception error) when (error is RegistryException || (error is FormatException && outage is not null))
        {
            throw new FormatException(
                outage is null ? error.Message : $"cannot load the schema: {outage.Message}", error);
        }
    }

    /// <param name="freshWait">The time after which a read accepts the last known state.</param>
    private async Task<RegistryResponse> ServeAsync(
        Func<RegistryState, ValueTask<Attempt>> run, TimeSpan freshWait, CancellationToken cancellation)
    {
        long start = time.GetTimestamp();
        while (true)
        {
            Exception? error = await RefreshAsync();
            cancellation.ThrowIfCancellationRequested();
            if (error is null && _loader.Current is { } state)
            {
                Attempt attempt = await run(state);
                attempt = attempt.Change is null
                    ? attempt
                    : await WriteAsync(run, state, attempt, start, cancellation);
                if (attempt.Change is { HasRemovals: true })
                {
                    await Task.Delay(options.ReadLease * ClockMargin, time, CancellationToken.None);
                }

                return attempt.Response;
            }

            // The log cannot be read. Respond from the last known state if that gives a successful read, so that known
            // schemas stay available. Never respond "not found" from that state, because it could be wrong.
            if (time.GetElapsedTime(start) >= freshWait && _loader.Current is { } stale
                && await run(stale) is { Change: null, Response.Status: 200 } known)
            {
                return known.Response;
            }

            await BackOffAsync(error, start);
        }
    }

    private async Task<Attempt> WriteAsync(
        Func<RegistryState, ValueTask<Attempt>> run, RegistryState state, Attempt attempt, long start,
        CancellationToken cancellation)
    {
        TaskCompletionSource turn = await TakeTurnAsync();
        try
        {
            while (true)
            {
                cancellation.ThrowIfCancellationRequested();
                CheckDeadline(null, start);
                if (IsOutdated(state))
                {
                    Task<Attempt> again = run(state = _loader.Current!).AsTask();
                    if (!again.IsCompleted
                        && await Task.WhenAny(again, Task.Delay(MaxWorkInTurn, time, CancellationToken.None)) != again)
                    {
                        // The check on the new state takes long. Let the other writes of this node go ahead meanwhile,
                        // even though they may change the state and so force another check.
                        turn.SetResult();
                        attempt = await again;
                        turn = await TakeTurnAsync();
                        continue;
                    }

                    attempt = await again;
                }

                if (attempt.Change is not { } change)
                {
                    return attempt;
                }

                if (await AppendAsync(state, change.ToBatch(), start))
                {
                    _loader.Advance(change.State with { NextOffset = state.NextOffset + change.Records.Count });
                    return attempt;
                }

                Exception? error = await RefreshAsync();
                if (!IsOutdated(state))
                {
                    await BackOffAsync(error, start);
                }
            }
        }
        finally
        {
            turn.TrySetResult();
        }
    }

    // Makes the writes of this node run one at a time. Concurrent writes would all expect the same offset, and all but
    // one would have to start again.
    private async Task<TaskCompletionSource> TakeTurnAsync()
    {
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastWrite, turn.Task);
        return turn;
    }

    private bool IsOutdated(RegistryState state) =>
        _loader.Current is { } current && (current.TopicId, current.NextOffset) != (state.TopicId, state.NextOffset);

    /// <summary>Appends the records at the state's next offset, and returns false if another write came first. If an
    /// error leaves the result unknown, it reads the log at that offset to see whether the records are there.</summary>
    private async Task<bool> AppendAsync(RegistryState state, List<SchemaRecord> records, long start)
    {
        IOException? unknown = null;
        while (true)
        {
            try
            {
                bool isAppended = await log.AppendAsync(state.TopicId, state.NextOffset, records);
                if (isAppended || unknown is null)
                {
                    return isAppended;
                }

                SchemaPage page = await log.ReadAsync(state.TopicId, state.NextOffset);
                if (page.IsRestart || page.NextOffset > state.NextOffset)
                {
                    return !page.IsRestart && page.Records.Count >= records.Count && records.Index().All(one =>
                        page.Records[one.Index] is var stored && stored.Offset == state.NextOffset + one.Index
                        && stored.HasSameBytes(one.Item));
                }
            }
            catch (IOException error)
            {
                unknown = error;
            }

            await BackOffAsync(unknown, start);
        }
    }

    private Task BackOffAsync(Exception? error, long start)
    {
        CheckDeadline(error, start);
        return Task.Delay(Backoff, time);
    }

    private void CheckDeadline(Exception? error, long start)
    {
        if (error is not (null or IOException))
        {
            throw error as RegistryException
                ?? RegistryError.StoreFailed.With($"Cannot read the topic _schemas: {error.Message}");
        }

        if (time.GetElapsedTime(start) >= RequestTimeout)
        {
            throw RegistryError.TimedOut.With(
                $"Timed out on the topic _schemas: {error?.Message ?? "earlier writes are pending"}");
        }
    }
}
