using System.Buffers;
using System.Text;
using KRaftSharp.Registry.Api;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;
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
    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(20);

    private readonly StateLoader _loader = new(log, time, onSkipped);
    private Task _lastWrite = Task.CompletedTask;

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
            Attempt Run(RegistryState state) => Evaluate(route, type, new RegistryCall(
                request, target, route.ArgumentsOf(target.Path),
                new RegistryChange(state, options, time.GetUtcNow().ToUnixTimeMilliseconds())));

            // With several contexts, a subject that is new here can change the meaning of an id.
            if (route.IsStable && _loader.Recent(options.ReadLease) is { } recent
                && target.Query["subject"].All(recent.Subjects.ContainsKey)
                && Run(recent).Response is { Status: 200 } hit)
            {
                return hit;
            }

            return await ServeAsync(Run, route.IsStable ? TimeSpan.Zero : ReadWait);
        }
        catch (RegistryException error)
        {
            return RegistryResponse.Of(error, request.Accept);
        }
    }

    /// <summary>Creates a decoder for the current schemas, or the last known ones if the log is unavailable.</summary>
    public async Task<RecordDecoder> CreateDecoderAsync()
    {
        await RefreshAsync();
        return new RecordDecoder(_loader.Current ?? new RegistryState());
    }

    /// <summary>Converts JSON to the wire format of a schema. Protobuf uses the first message.</summary>
    /// <exception cref="FormatException">The id is unknown, or the JSON does not match the schema.</exception>
    public async Task<(byte[] Bytes, string Type)> EncodeAsync(int id, string subject, string json)
    {
        Exception? error = await RefreshAsync();
        RegistryState state = _loader.Current ?? new RegistryState();
        SchemaVersion version = state.FindById(id, subject) ?? throw new FormatException(
            error is null ? $"schema {id} does not exist" : $"cannot load schema {id}: {error.Message}");
        int[] path = version.Content.IsProtobuf ? [0] : [];
        ArrayBufferWriter<byte> output = new();
        output.Write<byte>(new SchemaFrame(id, null).ToBytes(path));
        state.Parse(version.Subject, version.Content).Encode(JsonInput.ToUtf8(json), path, output);
        return (output.WrittenSpan.ToArray(), version.Content.Type);
    }

    private static Attempt Evaluate(RegistryRoute route, string contentType, RegistryCall call)
    {
        try
        {
            object? value = route.Handle(call);
            byte[] body = value is null ? [] : Encoding.UTF8.GetBytes(value as string ?? JsonText.Print(value));
            return new Attempt(
                new RegistryResponse(value is null ? 204 : 200, contentType, body),
                call.Change.Records.Count > 0 ? call.Change : null);
        }
        catch (Exception error) when (error is RegistryException or FormatException)
        {
            RegistryException rejection = error as RegistryException ?? RegistryError.BadRequest.With(error.Message);
            return new Attempt(RegistryResponse.Of(rejection, call.Request.Accept), null);
        }
    }

    /// <param name="freshWait">The time after which a read accepts the last known state.</param>
    private async Task<RegistryResponse> ServeAsync(Func<RegistryState, Attempt> run, TimeSpan freshWait)
    {
        long start = time.GetTimestamp();
        while (true)
        {
            Exception? error = await RefreshAsync();
            if (error is null && _loader.Current is { } state)
            {
                Attempt attempt = run(state);
                attempt = attempt.Change is null ? attempt : await WriteAsync(run, state, attempt, start);
                if (attempt.Change is { HasRemovals: true })
                {
                    await Task.Delay(options.ReadLease * ClockMargin, time);
                }

                return attempt.Response;
            }

            // Known schemas stay readable during an outage. "Not found" could be wrong, so it is never guessed.
            if (time.GetElapsedTime(start) >= freshWait && _loader.Current is { } stale
                && run(stale) is { Change: null, Response.Status: 200 } known)
            {
                return known.Response;
            }

            await BackOffAsync(error, start);
        }
    }

    private async Task<Attempt> WriteAsync(
        Func<RegistryState, Attempt> run, RegistryState state, Attempt attempt, long start)
    {
        // The writes of one node take turns; otherwise all but one would conflict.
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastWrite, turn.Task);
        try
        {
            while (true)
            {
                CheckDeadline(null, start);
                if (IsOutdated(state))
                {
                    attempt = run(state = _loader.Current!);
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
            turn.SetResult();
        }
    }

    private bool IsOutdated(RegistryState state) =>
        _loader.Current is { } current && (current.TopicId, current.NextOffset) != (state.TopicId, state.NextOffset);

    /// <summary>Appends, and resolves an unknown result by reading the log at the expected offset.</summary>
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

    private async Task<Exception?> RefreshAsync()
    {
        try
        {
            Exception? error = await _loader.RefreshAsync().WaitAsync(ReadWait, time);
            await Task.Yield(); // frees the loader for the next read
            return error;
        }
        catch (TimeoutException)
        {
            return new IOException("reading it takes too long");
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

    /// <param name="Change">The records that must be committed before the response is sent, if any.</param>
    private sealed record Attempt(RegistryResponse Response, RegistryChange? Change);
}
