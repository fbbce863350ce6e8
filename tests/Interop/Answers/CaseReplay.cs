using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>Replays a recorded conversation against a KRaftSharp broker.</summary>
/// <param name="ids">The initial id mapping.</param>
internal sealed class CaseReplay(KafkaCase recorded, IPEndPoint broker, Identities ids) : IDisposable
{
    private const int LongestPauseMs = 3000;
    private const sbyte BrokerResource = 4;
    private const sbyte MatchingPatterns = 2;

    // Longer than a transaction's timeout plus the coordinator's check interval of 10 seconds.
    private static readonly TimeSpan RepeatFor = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan RepeatEvery = TimeSpan.FromMilliseconds(50);
    private static readonly byte[] AllAcls = [.. "diff"u8, 0, 1, 0, 1, 0, 0, 1, 1, 0];

    private readonly RecordedTime _time = new(recorded.RecordedAtMs, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    private readonly Dictionary<int, ReplayConnection> _connections = [];
    private readonly Dictionary<(int Connection, int Correlation), byte[]> _requests = [];
    private readonly AssignmentPace _pace = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private Identities _ids = ids;
    private long _sentMs;

    /// <summary>True if the replay has ended because it fell behind its <see cref="AssignmentPace"/>.</summary>
    public bool WasTooSlow { get; private set; }

    /// <summary>Opens a connection of a secured recording, from the text of its event.</summary>
    public Func<string, Task<ReplayConnection>>? Open { get; init; }

    /// <summary>Waits until a change of users, ACLs, tokens or quotas is in force.</summary>
    public Func<Task> CatchUp { get; init; } = () => Task.CompletedTask;

    /// <summary>The differences for which no request is repeated.</summary>
    public IReadOnlyList<string> OnPurpose { get; init; } = [];

    public ScramReplay Scram { get; init; } = new([]);

    /// <summary>The prefix of the case's own names. Without it, cluster-wide lists are not compared.</summary>
    public string Prefix { get; set; } = "";

    /// <summary>Returns the first difference, or null.</summary>
    public async Task<string?> RunAsync()
    {
        for (int i = 0; i < recorded.Events.Count; i++)
        {
            RecordedEvent step = recorded.Events[i];
            if (await PlayAsync(step) is { } difference)
            {
                return $"event {i + 1} of {recorded.Name}: {difference}";
            }
        }

        return null;
    }

    public void Dispose()
    {
        foreach (ReplayConnection connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    private async Task<string?> PlayAsync(RecordedEvent step)
    {
        switch (step.Kind)
        {
            case RecordedEvent.Pause:
                _pace.OnPause(step.Number);

                // The pauses of a secured case outlast sessions.
                await Task.Delay(Open is null ? Math.Min(step.Number, LongestPauseMs) : step.Number);
                return null;
            case RecordedEvent.Opens:
                _connections.Add(step.Number, await Open!(Encoding.UTF8.GetString(step.Frame)));
                return null;
            case RecordedEvent.Request:
                await SendAsync(step);
                return null;
            case RecordedEvent.RawBytes:
                await _connections[step.Number].SendRawAsync(step.Frame);
                return null;
            case RecordedEvent.Silence:
                return await _connections[step.Number].IsSilentAsync() ? null : "the broker was not silent";
            case RecordedEvent.Response when step.Frame is [(byte)'r' or (byte)'v', (byte)'=', ..]:
                return await _connections[step.Number].ReceiveAsync() is { } token
                    && Scram.Expected(step.Frame, token).SequenceEqual(token) ? null : "the raw SCRAM token differs";
            case RecordedEvent.Response or RecordedEvent.ResponseAfterRetries:
                return await CheckResponseAsync(step);
            case RecordedEvent.ClientCloses:
                if (_connections.Remove(step.Number, out ReplayConnection? closed))
                {
                    closed.Dispose();
                }

                return null;
            case RecordedEvent.BrokerCloses:
                return _connections.Remove(step.Number, out ReplayConnection? open)
                    && await open.ReceiveAsync() is not null
                        ? $"connection {step.Number} was closed by the broker, here an answer came"
                        : null;
            default:
                throw new InvalidDataException($"'{step.Kind}' is no kind of event");
        }
    }

    private async Task SendAsync(RecordedEvent step)
    {
        if (!_connections.TryGetValue(step.Number, out ReplayConnection? connection))
        {
            connection = await ReplayConnection.OpenAsync(broker);
            _connections.Add(step.Number, connection);
        }

        _requests[(step.Number, ReplayFrames.CorrelationOf(step.Frame, sizeof(int)))] = step.Frame;
        _sentMs = _clock.ElapsedMilliseconds;
        await connection.SendAsync(Translated(step.Frame));
    }

    private async Task<string?> CheckResponseAsync(RecordedEvent step)
    {
        long begun = Stopwatch.GetTimestamp();
        ReplayConnection connection = _connections[step.Number];
        byte[]? request = _requests.GetValueOrDefault((step.Number, ReplayFrames.CorrelationOf(step.Frame, 0)))
            ?? _requests.Last(sent => sent.Key.Connection == step.Number).Value;
        if (request.AsSpan().EndsWith(AllAcls))
        {
            Prefix = ""; // The cleanup begins. It did not wait for Kafka's lists to be current.
        }

        if (ListsTheCluster(request) && (Prefix.Length == 0 || ReplayFrames.KeyOf(request) == ApiKey.DescribeQuorum))
        {
            return await connection.ReceiveAsync() is null ? $"connection {step.Number} was closed" : null;
        }

        JsonNode? expected = Decode(request, step.Frame);
        while (true)
        {
            if (await connection.ReceiveAsync() is not { } frame)
            {
                return $"connection {step.Number} was closed instead of {expected?.ToJsonString()}";
            }

            JsonNode? ours = Decode(request, frame);
            if ((expected as JsonObject)?["authBytes"] is { } token && (ours as JsonObject)?["authBytes"] is { } own)
            {
                expected!["authBytes"] = Convert.ToBase64String(
                    Scram.Expected(Convert.FromBase64String($"{token}"), Convert.FromBase64String($"{own}")));
            }

            ResponseComparison comparison = new(_time, RequestsBrokerConfigs(request));
            if (comparison.Compare(expected, ours, _ids) is { } known)
            {
                _ids = known;
                _pace.OnResponse(ours, _sentMs);
                await (ReplayFrames.ChangesAccess(request) ? CatchUp() : Task.CompletedTask);
                return null;
            }

            WasTooSlow = _pace.IsTooLate(expected, ours, _clock.ElapsedMilliseconds);
            string text = $"{ReplayFrames.KeyOf(request)} v{ReplayFrames.VersionOf(request)}: {comparison.Difference}";
            if (WasTooSlow || Stopwatch.GetElapsedTime(begun) > RepeatFor || !MayRepeat(step, request, expected, ours)
                || OnPurpose.Any(one => one.EndsWith($"{recorded.Name}: {text}", StringComparison.Ordinal)))
            {
                return text;
            }

            await Task.Delay(RepeatEvery);
            _sentMs = _clock.ElapsedMilliseconds;
            await connection.SendAsync(Translated(request));
        }
    }

    private JsonNode? Decode(byte[] request, byte[] frame)
    {
        JsonNode? response = ReplayFrames.Decode(request, frame);
        _ = ListsTheCluster(request) && KeepOwn(response);
        return response;
    }

    /// <summary>Removes the list items of other cases. Returns false if nothing of this case is left.</summary>
    private bool KeepOwn(JsonNode? node)
    {
        (node as JsonArray)?.RemoveAll(item => !KeepOwn(item));
        return node switch
        {
            JsonArray items => items.Count > 0,
            JsonObject fields => fields.Any(field => field.Value is JsonValue && KeepOwn(field.Value))
                || fields.Aggregate(false, (found, field) => KeepOwn(field.Value) || found),
            _ => $"{node}".Contains(Prefix, StringComparison.Ordinal),
        };
    }

    /// <summary>True if the response lists resources that other cases created.</summary>
    private static bool ListsTheCluster(byte[] request) =>
        RequestFrame.TryDecode(request, out _, out IApiMessage? body, out short version, out _) && body switch
        {
            MetadataRequest all => all.Topics is null || (version == 0 && all.Topics.Count == 0),
            DescribeTopicPartitionsRequest all => all.Topics.Count == 0,
            DescribeAclsRequest all => all.ResourceNameFilter is null || all.PatternTypeFilter == MatchingPatterns,
            DescribeUserScramCredentialsRequest all => all.Users is not { Count: > 0 },
            DescribeLogDirsRequest all => all.Topics is null,
            ElectLeadersRequest all => all.TopicPartitions is null,
            ListGroupsRequest or ListTransactionsRequest or ListConfigResourcesRequest or DescribeQuorumRequest => true,
            _ => false,
        };

    private static bool RequestsBrokerConfigs(byte[] request) =>
        RequestFrame.TryDecode(request, out _, out IApiMessage? body, out _, out _)
        && body is DescribeConfigsRequest configs
        && configs.Resources.Exists(resource => resource.ResourceType == BrokerResource);

    /// <summary>True if the request was retried in the recording, is read-only, or got a transient error in either
    /// run.</summary>
    private static bool MayRepeat(RecordedEvent step, byte[] request, JsonNode? expected, JsonNode? ours) =>
        step.Kind == RecordedEvent.ResponseAfterRetries || ReplayFrames.OnlyReads(request) || ListsTheCluster(request)
        || ReplayFrames.HasTransientError(ours) || ReplayFrames.HasTransientError(expected);

    /// <summary>Substitutes this run's ids and times in a request. Leaves undecodable bytes unchanged.</summary>
    private byte[] Translated(byte[] frame)
    {
        if (!RequestFrame.TryDecode(frame, out var header, out IApiMessage? body, out _, out _))
        {
            return Scram.Request(frame, _ids);
        }

        using EncodedFrame unchanged = RequestFrame.Encode(header, body!);
        if (!unchanged.ToArray().AsSpan(sizeof(int)).SequenceEqual(frame))
        {
            return frame;
        }

        if (body is SaslAuthenticateRequest login)
        {
            login.AuthBytes = Scram.Request(login.AuthBytes.Span, _ids);
        }

        RequestTranslation.Apply(body!, _ids, _time);
        using EncodedFrame encoded = RequestFrame.Encode(header, body!);
        return encoded.ToArray()[sizeof(int)..];
    }
}
