using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Rules;

/// <summary>The records that one request wants to append, and the state that they would lead to.</summary>
internal sealed class RegistryChange(RegistryState state, RegistryOptions options, long nowMs, WorkLimit limit)
{
    private const int StepsPerRecord = 50;

    public static readonly StoredName<SubjectMode> DefaultMode = new(SubjectMode.Readwrite.Upper());

    public RegistryState State { get; private set; } = state;

    public RegistryOptions Options => options;

    public long NowMs => nowMs;

    /// <summary>The limit for all work of the request on this state.</summary>
    public WorkLimit Limit => limit;

    public List<SchemaRecord> Records { get; } = [];

    /// <summary>True if a version is deleted permanently.</summary>
    public bool HasRemovals { get; private set; }

    public static string Valid(string subject, bool allowsScope = false) => SubjectNames.IsValid(subject, allowsScope)
        ? subject
        : throw RegistryError.InvalidSubject.With($"The specified subject '{subject}' is not a valid.");

    public static RegistryException WrongMode(string subject, string reason) => RegistryError.NotPermitted.With(
        $"Subject {(subject.Length > 0 ? subject : "null")} in context {SubjectNames.ScopeOf(subject)} {reason}");

    public void Add(SchemaRecord record)
    {
        limit.Step(StepsPerRecord);
        limit.Scan(record.Bytes);
        Records.Add(record with { TimestampMs = nowMs });
        long before = State.Bytes;
        List<SchemaRecord> further = record.Value is null ? [.. State.TombstonesLike(record)] : [];
        State = State.Apply(Records[^1]);
        limit.Hold(Footprint.EntryBytes + record.Bytes + Math.Max(0, State.Bytes - before));
        further.ForEach(Add);
    }

    /// <summary>Parses a stored or new schema for one use. Its memory counts only until the use ends.</summary>
    /// <exception cref="FormatException">The schema is invalid, or the limit is exceeded.</exception>
    public T WithParsed<T>(string subject, SchemaContent content, Func<ParsedSchema, T> use, bool isStrict = false)
    {
        long held = limit.HeldBytes;
        try
        {
            return use(State.Parse(subject, content, limit, isStrict));
        }
        finally
        {
            limit.ReleaseTo(held);
        }
    }

    /// <summary>Charges for building a JSON value, and returns it.</summary>
    public T Built<T>(T value)
    {
        long bytes = Footprint.Of(value);
        limit.Scan(bytes);
        limit.Hold(bytes);
        return value;
    }

    /// <summary>Deletes versions permanently.</summary>
    public void Remove(IEnumerable<SchemaVersion> versions)
    {
        foreach (SchemaVersion version in versions)
        {
            Add(SchemaRecord.Tombstone(version));
            HasRemovals = true;
        }
    }

    /// <summary>Returns the records to append. If the highest id of a context belongs to no version any more,
    /// compaction would forget it, and it could be given out again. So the last record carries such ids. Compaction
    /// never removes the last record of a log, because that is in the active segment.</summary>
    public List<SchemaRecord> ToBatch()
    {
        JsonMap ids = new(State.MaxIds.Where(max => !State.WithId(max.Key, max.Value).Any())
            .Select(max => KeyValuePair.Create(max.Key, (object?)max.Value)));
        return ids.Count == 0 ? Records : [.. Records[..^1], Records[^1] with { MaxIds = JsonText.ToBytes(ids) }];
    }

    /// <summary>Returns the config that applies to a subject: its own, or else that of its context, or else the global
    /// one. A subject's own config inherits the fields that it lacks from the default context's config. The
    /// compatibility level is an exception: if it is missing, the server's default applies.</summary>
    public JsonMap InheritedFields(string subject) => new JsonMap()
        .SetAll(State.Configs.ContainsKey(subject) ? State.Configs.GetValueOrDefault("")?.ToJson() : null)
        .Set(SubjectConfig.LevelKey, options.DefaultLevel.Upper()).SetAll(Nearest(State.Configs, subject)?.ToJson());

    public SubjectConfig ConfigOf(string subject) => SubjectConfig.From(InheritedFields(subject));

    public StoredName<SubjectMode> ModeOf(string subject) => Nearest(State.Modes, subject) ?? DefaultMode;

    public void RequireWritable(string subject)
    {
        if (ModeOf(subject).Known is SubjectMode.Readonly or SubjectMode.ReadonlyOverride)
        {
            throw WrongMode(subject, "is in read-only mode");
        }
    }

    /// <summary>Validates a rule set of a request, or removes it if rule sets are disabled.</summary>
    public JsonMap AdmitRules(JsonMap body, string field)
    {
        if (options.KeepsRuleSets)
        {
            string? error = body.Map(field) is { } rules ? DataContracts.CheckRules(rules) : null;
            return error is null ? body : throw RegistryError.InvalidRuleSet.With(error);
        }

        if (body.Get(field) is JsonMap { Count: > 0 })
        {
            options.OnRuleSetDropped?.Invoke();
        }

        return body.Set(field, null);
    }

    public List<SchemaVersion> RequireVersions(string subject, bool withDeleted) =>
        State.VersionsOf(subject, withDeleted).ToList() is { Count: > 0 } versions
            ? versions
            : throw RegistryErrors.NoSubject(subject);

    public RegistryException NotFound(VersionKey key, bool withDeleted) =>
        State.VersionsOf(key.Subject, withDeleted).Any()
            ? RegistryErrors.NoVersion(key.Version)
            : RegistryErrors.NoSubject(key.Subject);

    private static T? Nearest<T>(IReadOnlyDictionary<string, T> byScope, string subject)
        where T : class => byScope.GetValueOrDefault(subject)
        ?? byScope.GetValueOrDefault(SubjectNames.ScopeOf(subject)) ?? byScope.GetValueOrDefault(SubjectNames.Global);
}
