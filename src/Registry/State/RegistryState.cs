using System.Collections.Immutable;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>The content of the registry at one offset of its topic. Immutable, so readers need no lock.</summary>
internal sealed record RegistryState
{
    private static readonly ImmutableSortedSet<VersionKey> NoKeys = ImmutableSortedSet.Create<VersionKey>(
        Comparer<VersionKey>.Create((left, right) =>
            string.CompareOrdinal(left.Subject, right.Subject) is not 0 and int order
                ? order
                : left.Version.CompareTo(right.Version)));

    /// <summary>The id of the topic. Empty while there is none.</summary>
    public string TopicId { get; init; } = "";

    public long NextOffset { get; init; }

    /// <summary>An estimate of the memory of the versions, configs, modes and associations.</summary>
    public long Bytes { get; private init; }

    public ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, SchemaVersion>> Subjects { get; init; } =
        ByName<ImmutableSortedDictionary<int, SchemaVersion>>();

    /// <summary>The configs by subject or scope.</summary>
    public ImmutableSortedDictionary<string, SubjectConfig> Configs { get; init; } = ByName<SubjectConfig>();

    public ImmutableSortedDictionary<string, StoredName<SubjectMode>> Modes { get; init; } =
        ByName<StoredName<SubjectMode>>();

    public ImmutableSortedDictionary<string, Association> Associations { get; init; } = ByName<Association>();

    /// <summary>The highest id that each context has ever had.</summary>
    public ImmutableSortedDictionary<string, int> MaxIds { get; init; } = ByName<int>();

    public ImmutableSortedSet<string> Contexts { get; init; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal, SubjectNames.DefaultContext);

    /// <summary>The versions by context and id, by guid, and by each version that they reference.</summary>
    private ImmutableDictionary<object, ImmutableSortedSet<VersionKey>> Index { get; init; } =
        ImmutableDictionary<object, ImmutableSortedSet<VersionKey>>.Empty;

    private NumberedRecords Numbered { get; init; } = new();

    /// <summary>Returns the additional tombstones that a deletion needs in a topic that Redpanda has written. Redpanda
    /// stores one entry under several keys; see <c>NumberedRecords</c>.</summary>
    public IEnumerable<SchemaRecord> TombstonesLike(SchemaRecord tombstone) =>
        Numbered.KeysLike(ObjectOf(tombstone.Key)).Select(key => new SchemaRecord(key, null));

    public IEnumerable<SchemaVersion> VersionsOf(string subject, bool withDeleted = false) =>
        Subjects.GetValueOrDefault(subject)?.Values.Where(version => withDeleted || !version.IsDeleted) ?? [];

    public IEnumerable<SchemaVersion> VersionsIn(string scope) =>
        Subjects.Where(entry => SubjectNames.IsInScope(entry.Key, scope)).SelectMany(entry => entry.Value.Values);

    /// <summary>Returns a version, or the latest live one.</summary>
    public SchemaVersion? Find(VersionKey key, bool withDeleted)
    {
        SchemaVersion? found = key.Version == VersionKey.Latest
            ? Latest(key.Subject)
            : Subjects.GetValueOrDefault(key.Subject)?.GetValueOrDefault(key.Version);
        return found is { IsDeleted: true } && !withDeleted ? null : found;
    }

    /// <summary>Returns the subject for which a name is an alias, or else the name.</summary>
    public string Unalias(string subject) => Configs.GetValueOrDefault(subject)?.Alias is { } alias
        ? SubjectNames.Qualify(SubjectNames.ContextOf(subject), alias)
        : subject;

    public SchemaVersion? Latest(string subject) => VersionsOf(subject).LastOrDefault();

    public IEnumerable<SchemaVersion> WithId(string context, int id) => Indexed((context, id));

    public IEnumerable<SchemaVersion> WithGuid(Guid guid) => Indexed(guid);

    public IEnumerable<SchemaVersion> ReferrersOf(SchemaVersion version) => Indexed(version.Key);

    /// <summary>Returns the subjects that a name can stand for. A name with a context stands only for itself, and a
    /// plain name for the subject of that name in each context.</summary>
    public IEnumerable<string> Namesakes(string subject) => SubjectNames.IsQualified(subject)
        ? [subject]
        : Contexts.Select(context => SubjectNames.Qualify(context, subject));

    /// <summary>Finds the version that a record names. The subject is preferred, and selects the context.</summary>
    public SchemaVersion? Find(SchemaFrame frame, string subject) =>
        frame.Guid is { } guid ? WithGuid(guid).MaxBy(one => one.Subject == subject) : FindById(frame.Id, subject);

    /// <summary>Finds the version that a record names, but only in one subject.</summary>
    public SchemaVersion? FindIn(string subject, SchemaFrame frame) => frame.Guid is { } guid
        ? WithGuid(guid).LastOrDefault(one => one.Subject == subject)
        : NewestWithId(subject, frame.Id);

    /// <summary>Finds a version with an id. The subject selects the context, and may be empty.</summary>
    public SchemaVersion? FindById(int id, string subject)
    {
        bool namesOneSubject = SubjectNames.IsQualified(subject) && SubjectNames.ScopeOf(subject) != subject;
        IEnumerable<SchemaVersion> inContext = namesOneSubject ? [] : WithId(SubjectNames.ContextOf(subject), id);
        return (subject.Length == 0 ? [] : Namesakes(subject))
            .Select(name => NewestWithId(name, id))
            .FirstOrDefault(one => one is not null)
            ?? inContext.FirstOrDefault(one => !one.IsDeleted) ?? inContext.FirstOrDefault();
    }

    /// <summary>Parses a schema together with everything that it references.</summary>
    /// <exception cref="FormatException">The schema is invalid, or a reference does not exist.</exception>
    public ParsedSchema Parse(string subject, SchemaContent content, WorkLimit limit, bool isStrict = false)
    {
        List<SchemaImport> imports = ImportsOf(subject, content, limit);
        return SchemaLanguages.Parse(content.Type, content.Text, imports, isStrict, limit);
    }

    /// <summary>Returns all direct and indirect references, each after those that it uses.</summary>
    /// <exception cref="FormatException">A reference does not exist, or there are too many.</exception>
    public List<SchemaImport> ImportsOf(string subject, SchemaContent content, WorkLimit? limit = null)
    {
        List<SchemaImport> imports = [];
        HashSet<string> names = [];
        Collect(subject, content);
        return imports;

        void Collect(string referrer, SchemaContent from)
        {
            limit?.Step(from.References.Count);
            foreach (StoredReference reference in from.References.Where(one => names.Add(one.Name)))
            {
                SchemaVersion target = names.Count <= SchemaLanguages.MaxImports
                    ? Resolve(referrer, reference, withDeleted: true)
                    : throw new FormatException($"there are more than {SchemaLanguages.MaxImports} references");
                Collect(target.Subject, target.Content);
                imports.Add(new SchemaImport(reference.Name, target.Content.Text));
            }
        }
    }

    public SchemaVersion Resolve(string referrer, StoredReference reference, bool withDeleted) =>
        (reference.Name.Length > 0 ? Find(reference.TargetFrom(referrer), withDeleted) : null)
        ?? throw new FormatException(
            $"No schema reference found for subject \"{reference.Subject}\" and version {reference.Version}");

    /// <param name="earlier">Another copy of the state, with which equal schemas share their memory.</param>
    /// <exception cref="FormatException">The record cannot be read.</exception>
    public RegistryState Apply(SchemaRecord record, RegistryState? earlier = null)
    {
        JsonMap key = ObjectOf(record.Key);
        JsonMap? value = record.Value is null ? null : ObjectOf(record.Value);
        string subject = key.String("subject") ?? "";
        JsonMap ids = record.MaxIds is null ? [] : ObjectOf(record.MaxIds);
        NumberedRecords numbered = Numbered.After(record, key, Replaces, out bool counts);
        RegistryState next = EnumNames.FromUpper<RecordType>(key.String("keytype")) switch
        {
            _ when !counts => this,
            RecordType.Schema => ApplyVersion(new(subject, Number(key, "version")), value, record.TimestampMs, earlier),
            RecordType.DeleteSubject when value is not null => VersionsOf(subject)
                .Where(one => one.Version <= Number(value, "version"))
                .Aggregate(this, (state, one) => state.Update(one with { IsDeleted = true }, true)),
            RecordType.ClearSubject when value is not null => VersionsIn(subject).Where(one => one.IsDeleted)
                .Aggregate(this, (state, one) => state.Update(one, false)),
            RecordType.Config => ApplyConfig(subject, value is null ? null : SubjectConfig.From(value)),
            RecordType.Mode => ApplyMode(subject, StoredName<SubjectMode>.From(value?.String("mode"))),
            RecordType.Context when key.String("context") is { } context and not SubjectNames.DefaultContext =>
                this with { Contexts = value is null ? Contexts.Remove(context) : Contexts.Add(context) },
            RecordType.Assoc => ApplyAssociation(JsonText.Print(key), value is null ? null : Association.From(value)),
            _ => this,
        };
        return ids.Keys.Aggregate(
            next with { Numbered = numbered }, (state, context) => state.WithUsedId(context, Number(ids, context)));

        bool Replaces() => value?.Int("id") is { } id && (WithId(SubjectNames.ContextOf(subject), id).Any()
            || Find(new(subject, Number(key, "version")), withDeleted: true) is not null);
    }

    private static ImmutableSortedDictionary<string, T> ByName<T>() =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, T> Put<T>(
        ImmutableSortedDictionary<string, T> map, string key, T? value)
        where T : class => value is null ? map.Remove(key) : map.SetItem(key, value);

    private static long EntryBytes(string key, object? value) =>
        value is null ? 0 : Footprint.EntryBytes + Footprint.Of(key) + Footprint.Of(value);

    private static JsonMap ObjectOf(byte[] bytes) =>
        JsonText.Parse(bytes) as JsonMap ?? throw new FormatException("it is not a JSON object");

    private static int Number(JsonMap json, string key) =>
        json.Int(key) is >= 0 and int number ? number : throw new FormatException($"'{key}' is missing or negative");

    private IEnumerable<SchemaVersion> Indexed(object key) =>
        Index.GetValueOrDefault(key)?.Select(one => Subjects[one.Subject][one.Version]) ?? [];

    private SchemaVersion? NewestWithId(string subject, int id)
    {
        if (!Subjects.TryGetValue(subject, out var versions)
            || Index.GetValueOrDefault((SubjectNames.ContextOf(subject), id)) is not { } keys)
        {
            return null;
        }

        int found = keys.IndexOf(new VersionKey(subject, int.MaxValue));
        int last = found >= 0 ? found : ~found - 1;
        return last >= 0 && keys[last].Subject == subject ? versions[keys[last].Version] : null;
    }

    private long BytesAfter(string key, object? old, object? value) =>
        Bytes + EntryBytes(key, value) - EntryBytes(key, old);

    private RegistryState ApplyConfig(string subject, SubjectConfig? config) => this with
    {
        Configs = Put(Configs, subject, config),
        Bytes = BytesAfter(subject, Configs.GetValueOrDefault(subject)?.ToJson(), config?.ToJson()),
    };

    private RegistryState ApplyMode(string subject, StoredName<SubjectMode>? mode) => this with
    {
        Modes = Put(Modes, subject, mode),
        Bytes = BytesAfter(subject, Modes.GetValueOrDefault(subject)?.Text, mode?.Text),
    };

    private RegistryState ApplyAssociation(string key, Association? association) => this with
    {
        Associations = Put(Associations, key, association),
        Bytes = BytesAfter(key, Associations.GetValueOrDefault(key)?.Stored, association?.Stored),
    };

    private RegistryState WithUsedId(string context, int id) =>
        id > MaxIds.GetValueOrDefault(context) ? this with { MaxIds = MaxIds.SetItem(context, id) } : this;

    private RegistryState ApplyVersion(VersionKey key, JsonMap? value, long timestampMs, RegistryState? earlier)
    {
        RegistryState state = Find(key, true) is { } old ? Update(old, false) : this;
        if (value is null)
        {
            return state;
        }

        SchemaContent content = SchemaContent.From(value);
        content = earlier?.Find(key, true)?.Content is { } known && known.IsSame(content) ? known : content;
        SchemaVersion version = new(
            key.Subject, key.Version, Number(value, "id"), content.ComputeGuid(), content,
            value.Bool("deleted") ?? false, timestampMs);
        return state.Update(version, true).WithUsedId(version.Context, version.Id);
    }

    private RegistryState Update(SchemaVersion version, bool exists)
    {
        var index = Index;
        foreach (object key in version.Content.References.Select(one => one.TargetFrom(version.Subject))
            .Concat<object>([(version.Context, version.Id), version.Guid]))
        {
            ImmutableSortedSet<VersionKey> keys = index.GetValueOrDefault(key) ?? NoKeys;
            keys = exists ? keys.Add(version.Key) : keys.Remove(version.Key);
            index = keys.IsEmpty ? index.Remove(key) : index.SetItem(key, keys);
        }

        var all = Subjects.GetValueOrDefault(version.Subject) ?? ImmutableSortedDictionary<int, SchemaVersion>.Empty;
        long bytes = Bytes - (all.GetValueOrDefault(version.Version)?.Bytes ?? 0) + (exists ? version.Bytes : 0);
        all = exists ? all.SetItem(version.Version, version) : all.Remove(version.Version);
        var subjects = Put(Subjects, version.Subject, all.IsEmpty ? null : all);
        return this with { Index = index, Subjects = subjects, Bytes = bytes };
    }
}
