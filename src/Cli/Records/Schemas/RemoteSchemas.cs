using System.Net;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using RegistryErrors = KRaftSharp.Cli.Subjects.RegistryErrors;

namespace KRaftSharp.Cli.Records.Schemas;

/// <summary>A schema of the registry, ready for the <see cref="SchemaCodec"/>.</summary>
internal sealed record LoadedSchema(RegisteredSchema Registered, ParsedSchema Parsed)
{
    private const int MaxJsonBytes = 256 * 1024 * 1024;

    /// <exception cref="FormatException">The data does not match the schema.</exception>
    public ReadOnlyMemory<byte> Decode(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, bool withDates = false) =>
        Decode(data, header, withDefaults: true, withDates);

    private ReadOnlyMemory<byte> Decode(
        ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, bool withDefaults, bool withDates)
    {
        JsonOutput json = new(MaxJsonBytes);
        try
        {
            SchemaCodec.Decode(Parsed, data, header, json, withDefaults, withDates: withDates);
            return json.Written;
        }
        catch (LimitException) when (withDefaults)
        {
            return Decode(data, header, withDefaults: false, withDates);
        }
    }
}

/// <summary>The subject of a topic's keys or values.</summary>
/// <param name="IsKnown">False if the registry is slow, cannot be reached, or is closed to the user.</param>
/// <param name="Type">That of the latest version; null if no subject was found.</param>
internal readonly record struct TopicSubject(string Name, bool IsKnown, SchemaType? Type)
{
    public bool Exists => Type is not null;

    /// <summary>True if it is unknown because of an outage, and not because of a refusal.</summary>
    public bool IsLate { get; init; }
}

/// <summary>The schemas that a command needs for its records. It connects to the registry at the first need, and caches
/// up to 1,000 answers, separately for the keys and the values of each topic.</summary>
internal sealed class RemoteSchemas(ToolContext context, RegistryOption option, CancellationToken cancellation)
    : IDisposable
{
    // The cache needs a limit, because the first bytes of records without a schema can look like any number of
    // different schema ids.
    private const int MaxKnown = 1000;
    private const int MaxWrongGuesses = 20;

    private readonly Dictionary<(SchemaFrame, string Topic, bool IsKey), Task<LoadedSchema?>> _known = [];
    private SchemaRegistryClient? _registry;
    private Task<SchemaRegistryClient>? _connecting;
    private Task<bool>? _isExpected;
    private int _unknownIds;
    private bool _isForeign;

    /// <summary>True for an error of the search for the registry, or of a request to it.</summary>
    public static bool IsFailure(Exception error) => error is IOException or ToolException or KafkaException;

    public static string Lacks(SchemaFrame frame) =>
        $"the registry has no schema {frame.Guid?.ToString() ?? $"{frame.Id}"}";

    /// <exception cref="ToolException">No registry of the cluster was found.</exception>
    public async Task<SchemaRegistryClient> ConnectAsync() =>
        _registry ??= await (_connecting ??= option.ConnectAsync(context, cancellation));

    /// <summary>Returns true if the user names a registry, or the cluster has the topic of one.</summary>
    public Task<bool> IsExpectedAsync() => _isExpected ??= LookForRegistryAsync();

    /// <summary>Returns the schema that a record names, or null if the registry lacks it. Blocks if the answer is not
    /// cached.</summary>
    public LoadedSchema? Find(SchemaFrame frame, string topic, bool isKey)
    {
        if (!_known.TryGetValue((frame, topic, isKey), out Task<LoadedSchema?>? schema))
        {
            if (_known.Count >= MaxKnown)
            {
                _known.Clear();
            }

            _known[(frame, topic, isKey)] = schema = LoadAsync(frame, topic, isKey);
        }

        return schema.GetAwaiter().GetResult();
    }

    /// <summary>Like <see cref="Find"/>, for data that only seems to have a schema id. In a topic of binary numbers,
    /// each record could cost a request, so after some unknown ids only the known ones count.</summary>
    public LoadedSchema? Guess(SchemaFrame frame, string topic, bool isKey) =>
        _unknownIds < MaxWrongGuesses || _known.ContainsKey((frame, topic, isKey)) ? Find(frame, topic, isKey) : null;

    public async Task<LoadedSchema> ParseAsync(RegisteredSchema schema) =>
        new(schema, await (await ConnectAsync()).ParseAsync(schema.Schema, schema.Subject, cancellation));

    /// <summary>Returns the latest version of a subject, or null if there is no such subject.</summary>
    public async Task<RegisteredSchema?> LatestAsync(string subject)
    {
        try
        {
            return await (await ConnectAsync()).GetVersionAsync(subject, null, cancellation);
        }
        catch (SchemaRegistryException error) when (error.ErrorCode == RegistryErrors.UnknownSubject)
        {
            return null;
        }
    }

    /// <exception cref="ToolException">There is no such subject.</exception>
    public async Task<RegisteredSchema> RequireLatestAsync(string subject) => await LatestAsync(subject)
        ?? throw await RegistryErrors.OfUnknownSubjectAsync(await ConnectAsync(), subject, cancellation);

    /// <summary>Returns the subject by which to encode a topic's keys or values, as its <see cref="SubjectRule"/> says.
    /// Returns null if that depends on the name of the record's type.</summary>
    /// <param name="typeName">That name, if the user has given a schema to register.</param>
    public Task<string?> SubjectNameAsync(string topic, bool isKey, string? typeName = null) =>
        AskAsync(topic, isKey, typeName is null ? "" : $"type={Uri.EscapeDataString(typeName)}");

    /// <summary>Looks for the subject of a topic's keys or values, for a short time.</summary>
    public Task<TopicSubject> SubjectAsync(string topic, bool isKey) =>
        SubjectAsync(topic, isKey, context.DetailTimeout);

    /// <summary>Looks again, and with patience, for a subject that an outage has hidden. Returns null if the outage
    /// lasts. A registry at an unknown address has no outage, because no wait would help.</summary>
    public async Task<TopicSubject?> CompleteAsync(TopicSubject first, SubjectRule rule)
    {
        if (!first.IsLate || !await option.HasAddressAsync(context, cancellation))
        {
            return first;
        }

        // A registry that the user names can keep its schemas in another cluster.
        if (option.GivenUrls(context) is null && await ReadStoredAsync(rule) is { } stored)
        {
            return stored;
        }

        TimeSpan left = HttpLogin.TimeoutOf(context.Config(warns: false)) - context.DetailTimeout;
        return left > TimeSpan.Zero && await SubjectAsync(rule.Topic, rule.IsKey, left) is { IsLate: false } found
            ? found
            : null;
    }

    /// <summary>Returns true if the registry confirms that a schema is a version of a subject.</summary>
    public async Task<bool> IsVersionAsync(RegisteredSchema schema, string subject)
    {
        try
        {
            await (await ConnectAsync()).LookUpAsync(subject, schema.Schema, normalize: false, cancellation);
            return true;
        }
        catch (SchemaRegistryException)
        {
            return false;
        }
    }

    public void Dispose() => _registry?.Dispose();

    private async Task<TopicSubject> SubjectAsync(string topic, bool isKey, TimeSpan timeout)
    {
        TopicSubject none = new(SubjectNames.OfTopic(topic, isKey), IsKnown: true, Type: null);
        try
        {
            return await LookAsync().WaitAsync(timeout, cancellation);
        }
        catch (Exception error) when (IsFailure(error) || error is TimeoutException or ArgumentException)
        {
            bool isLate = error is TimeoutException or KafkaException { IsRetriable: true }
                || ErrorJudge.CausesOf(error).Any(RegistryErrors.IsOutage);
            return none with { IsKnown = false, IsLate = isLate };
        }

        async Task<TopicSubject> LookAsync() =>
            await IsExpectedAsync() && await SubjectNameAsync(topic, isKey) is { } name
                ? none with { Name = name, Type = (await LatestAsync(name))?.Schema.Type }
                : none;
    }

    /// <summary>Looks for a subject in the registry's topic, which a client can read even if a container or a firewall
    /// lets only Kafka's port through. Returns null if the topic cannot be read.</summary>
    private async Task<TopicSubject?> ReadStoredAsync(SubjectRule rule)
    {
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        try
        {
            return (await SchemaReads.ReadAsync(admin, cancellation)).Find(rule) is var (subject, type)
                ? new(subject, IsKnown: true, Enum.Parse<SchemaType>(type, ignoreCase: true))
                : new(SubjectNames.OfTopic(rule.Topic, rule.IsKey), IsKnown: true, Type: null);
        }
        catch (KafkaException)
        {
            return null;
        }
    }

    private async Task<bool> LookForRegistryAsync()
    {
        if (option.GivenUrls(context) is not null)
        {
            return true;
        }

        // A client that logs in lists the topics instead of asking for the registry's topic by name. Most users may not
        // describe that topic, so the request by name would put a denial into the audit log.
        await using KafkaAdmin admin = context.SideAdmin(HttpLogin.TimeoutOf(context.Config(warns: false)));
        return context.Config(warns: false).Build(AdminOptions.FromProperties) is { UsesSasl: false, UsesTls: false }
            ? (await admin.Topics.DescribeAsync([SchemasTopic.Name], cancellation))[SchemasTopic.Name].IsOk
            : (await admin.Topics.ListAsync(includeInternal: true, cancellation))
                .Any(topic => topic.Name == SchemasTopic.Name);
    }

    // Another registry than ours, or an older release, knows no topics. The subject is then the usual one.
    private async Task<string?> AskAsync(string topic, bool isKey, string query)
    {
        SchemaRegistryClient registry = await ConnectAsync();
        try
        {
            if (!_isForeign)
            {
                return await registry.FindSubjectAsync(topic, isKey, query, cancellation);
            }
        }
        catch (SchemaRegistryException error) when (error.InnerException is not HttpRequestException
        { StatusCode: null or HttpStatusCode.TooManyRequests or > HttpStatusCode.NotImplemented })
        {
            _isForeign = true;
        }

        return SubjectNames.OfTopic(topic, isKey);
    }

    private async Task<LoadedSchema?> LoadAsync(SchemaFrame frame, string topic, bool isKey)
    {
        SchemaRegistryClient registry = await ConnectAsync();
        RegisteredSchema schema;
        try
        {
            schema = await (frame.Guid is { } guid
                ? registry.GetByGuidAsync(guid, cancellation)
                : registry.GetByIdAsync(frame.Id, await AskAsync(topic, isKey, $"id={frame.Id}"), cancellation));
        }
        catch (SchemaRegistryException error) when (!error.IsTransient)
        {
            _unknownIds++;
            return null;
        }

        return await ParseAsync(schema);
    }
}
