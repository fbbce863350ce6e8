using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.Records.Produce.Target;

/// <summary>Collects the facts for a <see cref="TopicForm"/> from a cluster, each once. A fact that the user may not
/// read, or that takes too long, counts as unknown.</summary>
/// <remarks>It first asks for the user's permissions, so that a producer without READ causes no denial in the audit
/// log.</remarks>
/// <param name="admin">The client that has just described the topic.</param>
/// <param name="patience">The limit of each wait for a fact that the command needs.</param>
internal sealed class RemoteForms(
    ToolContext context, KafkaAdmin admin, TopicView topic, RemoteSchemas schemas, TimeSpan patience,
    CancellationToken cancellation)
{
    private readonly Dictionary<bool, Task<TopicSubject>> _subjects = [];
    private RemoteNewest _newest = new(context, admin, topic, cancellation);

    /// <summary>Empty if they cannot be read.</summary>
    public Task<Dictionary<string, string?>> Configs => field ??= ReadConfigsAsync();

    /// <summary>The offsets that <see cref="Newest"/> keeps to. A writer awaits them before its first record.</summary>
    public Task<LogRange[]> Ranges => field ??= ListRangesAsync();

    public Task<NewestRecords> Newest
    {
        get => field ??= ReadNewestAsync();
        private set;
    }

    /// <summary>True if <see cref="Configs"/> is empty because the cluster has not responded in time.</summary>
    public bool AreConfigsLate { get; private set; }

    /// <summary>Null if the permissions are unknown.</summary>
    private Task<IReadOnlySet<AclOperation>?> Allowed => field ??= ReadAllowedAsync();

    /// <summary>True if <see cref="Newest"/> has ended without the records of a partition, for another cause than a
    /// missing permission.</summary>
    public async Task<bool> HasMissedRecordsAsync() => _newest.IsIncomplete || await Allowed is null;

    /// <summary>Reads <see cref="Newest"/> again, and with patience, if the quick look has missed the keys or values.
    /// Returns false if they or the settings stay unknown for a timeout or an unavailable partition.</summary>
    public async Task<bool> TryCompleteAsync(bool isKey)
    {
        if ((await Newest).Misses(isKey) && _newest.Patience is null)
        {
            _newest = new(context, admin, topic, cancellation) { Patience = patience };
            Newest = _newest.ReadAsync(await _newest.ListRangesAsync());
        }

        NewestRecords newest = await Newest;
        cancellation.ThrowIfCancellationRequested();
        return !newest.Misses(isKey) && !AreConfigsLate;
    }

    public async Task<SchemaValidation?> ValidationAsync() => TopicLimits.ValidationOf(await Configs);

    /// <summary>One call must end before the next begins, so that all use one connection to the registry.</summary>
    public Task<TopicSubject> SubjectAsync(bool isKey)
    {
        if (!_subjects.TryGetValue(isKey, out Task<TopicSubject>? lookup))
        {
            lookup = schemas.SubjectAsync(topic.Name, isKey);
            _subjects[isKey] = lookup;
        }

        return lookup;
    }

    /// <param name="subject">Null if the caller has not asked the registry.</param>
    public async Task<TopicForm> DecideAsync(bool isKey, NewestRecords newest, TopicSubject? subject) =>
        new TopicForm(topic.Name, isKey, subject is { Exists: true } found ? found.Name : null)
            .Decide(await ValidationAsync(), subject?.Type == SchemaType.Json, newest);

    private Task<IReadOnlySet<AclOperation>?> ReadAllowedAsync() =>
        TryAskAsync(admin.Acls.AllowedOnTopicsAsync([topic.Name], cancellation));

    private async Task<Dictionary<string, string?>> ReadConfigsAsync()
    {
        if ((await Allowed)?.Contains(AclOperation.DescribeConfigs) != true)
        {
            return [];
        }

        var entries = await TryAskAsync(
            admin.Configs.DescribeAsync([ConfigResource.Topic(topic.Name)], new ConfigDetail(), cancellation));
        return entries?.ToDictionary(entry => entry.Name, entry => entry.Value) ?? [];
    }

    private async Task<LogRange[]> ListRangesAsync() =>
        (await Allowed)?.Contains(AclOperation.Read) == true ? await _newest.ListRangesAsync() : [];

    private async Task<NewestRecords> ReadNewestAsync() => await _newest.ReadAsync(await Ranges);

    /// <summary>Returns the only result of a call, or null if it fails or takes too long.</summary>
    private async Task<TValue?> TryAskAsync<TKey, TValue>(Task<IReadOnlyDictionary<TKey, Outcome<TValue>>> call)
        where TValue : class
    {
        try
        {
            return (await call.WaitAsync(patience, cancellation)).Values.Single().Value;
        }
        catch (Exception error) when (error is KafkaException or TimeoutException)
        {
            AreConfigsLate = RemoteNewest.IsOutage(error);
            return null;
        }
    }
}
