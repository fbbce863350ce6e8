using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Rules;

/// <summary>The schema of a request in canonical form, to be looked up, checked or registered.</summary>
internal sealed class SchemaCandidate
{
    private const int MaxQuotedLength = 10_240;

    private readonly RegistryChange _change;
    private readonly string _subject;
    private readonly SubjectConfig _config;
    private readonly SchemaContent _given;
    private readonly SchemaContent _inherited;
    private readonly ParsedSchema? _parsed;
    private readonly bool _isForced;
    private readonly long _checksum;
    private readonly int? _id;
    private readonly int? _version;

    /// <param name="force">Registers without a check of compatibility, and imports a text that cannot be parsed.
    /// </param>
    public SchemaCandidate(RegistryChange change, string subject, JsonMap body, bool normalize, bool force = false)
    {
        (_change, _subject, _config, _isForced) = (change, subject, change.ConfigOf(subject), force);
        _id = body.Int("id") is >= 0 and int id ? id : null;
        _version = body.Int("version") is (> 0 or VersionKey.Latest) and int version ? version : null;
        SchemaContent given = SchemaContent.From(change.AdmitRules(body, "ruleSet"));
        SchemaContent? latest = State.Latest(subject)?.Content;
        if (string.IsNullOrWhiteSpace(given.Text))
        {
            given = latest is null
                ? throw RegistryErrors.EmptySchema()
                : latest with { Metadata = given.Metadata, RuleSet = given.RuleSet };
        }

        normalize = !IsImport && (normalize || _config.Normalizes is true);
        (_parsed, _given) = RegistryErrors.IfInvalid(() => Canonical(given, normalize));
        _checksum = SchemaContent.ChecksumOf(_given.Text);
        _inherited = IsImport ? _given : _given with
        {
            Metadata = DataContracts.MergeMetadata(
                _config.DefaultMetadata, given.Metadata ?? latest?.Metadata, _config.OverrideMetadata),
            RuleSet = DataContracts.MergeRules(
                _config.DefaultRuleSet, given.RuleSet ?? latest?.RuleSet, _config.OverrideRuleSet),
        };
        change.Built(_inherited.Metadata);
        change.Built(_inherited.RuleSet);
    }

    private RegistryState State => _change.State;

    private ParsedSchema Parsed => _parsed ?? throw new FormatException("the text cannot be parsed");

    private bool IsImport => _change.ModeOf(_subject).Known is SubjectMode.Import or SubjectMode.Forward;

    /// <summary>True if the last match was not literal, for example because the Avro properties were in another order.
    /// Confluent's registry then includes the version's <c>ts</c> and <c>deleted</c> in the response.</summary>
    public bool IsLooseMatch { get; private set; }

    /// <summary>Finds the newest equal version: as given, or else with the metadata that it would inherit.</summary>
    public SchemaVersion? Find(bool withDeleted) =>
        Match(_given, State.VersionsOf(_subject, withDeleted))
        ?? Match(_inherited, State.VersionsOf(_subject, withDeleted));

    /// <summary>Applies the rules that hold only for new schemas.</summary>
    public void Validate() => RegistryErrors.IfInvalid(() =>
    {
        bool isStrict = _config.ValidatesNewSchemas is not false;
        foreach (StoredReference reference in _given.References)
        {
            State.Resolve(_subject, reference, withDeleted: !isStrict);
        }

        // This also proves that the canonical text can be read back.
        return _change.WithParsed(_subject, _given, static _ => true, isStrict);
    });

    /// <summary>Returns the reasons why the schema violates the subject's compatibility level.</summary>
    public List<string> Check(IEnumerable<SchemaVersion> versions, bool inherits)
    {
        SchemaContent content = inherits ? _inherited : _given;
        (string? level, string? group) = (_config.Level?.Text, _config.Group);
        bool validatesFields = _config.ValidatesFields is true;
        IEnumerable<SchemaVersion> earlier =
            versions.Where(one => group is null || one.Content.Property(group) == content.Property(group)).Reverse();
        List<string> messages = validatesFields ? [.. CheckReservedFields(versions.LastOrDefault(), content)] : [];
        messages.AddRange(_config.VersionsToCheck(earlier)
            .Select(old => RegistryErrors.IfInvalid(() => Compare(old)))
            .FirstOrDefault(found => found.Count > 0) ?? []);
        return messages.Count == 0
            ? messages
            : [.. messages, $"{{validateFields: '{JsonText.Print(validatesFields)}', compatibility: '{level}'}}"];
    }

    /// <summary>Returns the equal version, or adds a new one.</summary>
    public SchemaVersion Register()
    {
        if (FindRegistered() is { } known)
        {
            return known;
        }

        _change.RequireWritable(_subject);
        if (IsImport != _id.HasValue)
        {
            throw RegistryChange.WrongMode(_subject, IsImport ? "is not in read-write mode" : "is not in import mode");
        }

        int next = Next(State.VersionsOf(_subject, true).LastOrDefault()?.Version ?? 0, "version");
        int wanted = _version > 0 ? _version.Value : next;
        if (IsImport)
        {
            return Store(wanted, _given);
        }

        Validate();
        if (!_isForced && Check(State.VersionsOf(_subject), inherits: true) is { Count: > 0 } messages)
        {
            throw RegistryError.IncompatibleSchema.With(
                $"Schema being registered is incompatible with an earlier schema for subject \"{_subject}\", "
                + $"details: [{string.Join(", ", messages)}]");
        }

        bool isNumbered = _version is not null || _inherited.Property(DataContracts.VersionProperty) is not null;
        return wanted == next
            ? Store(next, isNumbered ? Numbered(_inherited, next) : _inherited)
            : throw RegistryError.InvalidSchema.With("Version is not one more than previous version");
    }

    /// <summary>Describes the schema as the next version of its subject, but does not store it. Returns null if the
    /// subject has it already.</summary>
    public SchemaProposal? Propose() => ForWarning(() =>
    {
        // The numbers only appear in warnings, so the highest possible one need not be an error.
        int version = Math.Min(State.VersionsOf(_subject, true).LastOrDefault()?.Version ?? 0, int.MaxValue - 1) + 1;
        int id = Math.Min(State.MaxIds.GetValueOrDefault(SubjectNames.ContextOf(_subject)), int.MaxValue - 1) + 1;
        return FindRegistered() is null
            ? ProposalOf(State, State.Apply(SchemaRecord.Version(_subject, version, id, _given, isDeleted: false)))
            : null;
    });

    /// <summary>Describes the change from one state to another that has this schema.</summary>
    public SchemaProposal ProposalOf(RegistryState before, RegistryState after) => new(
        _subject, new(before), new(after), ForWarning(() => _parsed?.FindFlaw(new() { Check = _change.Limit.Check })),
        [.. _parsed?.Caveats ?? []]);

    // Work that only leads to a warning must not make the request fail.
    private static T? ForWarning<T>(Func<T?> find)
        where T : class
    {
        try
        {
            return find();
        }
        catch (LimitException)
        {
            return null;
        }
    }

    private static int Next(int last, string name) => last < int.MaxValue
        ? last + 1
        : throw RegistryError.NotPermitted.With($"The highest possible {name} is in use");

    private static SchemaContent Numbered(SchemaContent content, int? version) =>
        content with { Metadata = DataContracts.WithVersion(content.Metadata, version) };

    private static string[] ReservedFields(SchemaContent? content) => content?.Property("confluent:reserved")
        ?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Finds a registered version that equals the request's schema. If the request names version -1, only the
    /// latest version can match. If it names another version, it must also name that version's id.</summary>
    private SchemaVersion? FindRegistered()
    {
        bool wantsLatest = _version == VersionKey.Latest;
        IEnumerable<SchemaVersion> versions = State.VersionsOf(_subject).TakeLast(wantsLatest ? 1 : int.MaxValue)
            .Where(one => _version > 0 ? (_id, _version) == (one.Id, one.Version) : (_id ?? one.Id) == one.Id);
        SchemaVersion? found = _config.HasContracts ? null : Match(_given, versions);
        bool isLoose = found is not null && (IsLooseMatch || wantsLatest);
        found ??= wantsLatest ? null : Match(_inherited, versions);
        IsLooseMatch = isLoose;
        return found;
    }

    private SchemaVersion? Match(SchemaContent wanted, IEnumerable<SchemaVersion> versions)
    {
        SchemaVersion? literal = versions.LastOrDefault(one => IsSimilar(one) && one.Content.IsSame(wanted));
        IsLooseMatch = literal is null;
        string? number = wanted.Property(DataContracts.VersionProperty);
        return literal ?? versions.Reverse().FirstOrDefault(one => (number is null || number == $"{one.Version}")
            && HasSameMeaning(one) && Numbered(one.Content, null).HasSameContract(Numbered(wanted, null)));
    }

    /// <summary>A quick test before a full comparison. Returns false if the checksums show that the two texts do not
    /// have the same characters in some order. Otherwise it charges the work limit for the comparison.</summary>
    private bool IsSimilar(SchemaVersion version)
    {
        bool isSimilar = version.Checksum == _checksum;
        _change.Limit.Scan(isSimilar ? version.Bytes + _inherited.ContractBytes : 0);
        return isSimilar;
    }

    /// <summary>True if a version has the same schema as the request. An Avro schema also matches if its properties are
    /// in another order, or if the request embeds the types that the version references.</summary>
    private bool HasSameMeaning(SchemaVersion version)
    {
        (SchemaContent stored, bool isSimilar) = (version.Content, IsSimilar(version));
        bool isWorthParsing = stored.Type == _given.Type
            && (stored.References.SequenceEqual(_given.References) ? isSimilar : _given.References.Count == 0);
        try
        {
            return (isSimilar && stored.HasSameText(_given)) || (isWorthParsing && Parsed.Meaning() is { } meaning
                && _change.Limit.Charge(meaning) == _change.WithParsed(_subject, stored, schema => schema.Meaning()));
        }
        catch (FormatException error) when (error is not LimitException)
        {
            return false; // an imported version may be unreadable
        }
    }

    private (ParsedSchema?, SchemaContent) Canonical(SchemaContent given, bool normalize)
    {
        List<StoredReference> references = [.. given.References.Select(one =>
            one with { Version = State.Resolve(_subject, one, withDeleted: true).Version })];
        given = given with { References = references };
        ParsedSchema parsed;
        try
        {
            parsed = State.Parse(_subject, given, _change.Limit);
        }
        catch (FormatException error) when (error is not LimitException
            && ((IsImport && _isForced) || State.VersionsOf(_subject, true).Any(one => one.Content.HasSameText(given))))
        {
            // The text cannot be parsed here, but is being imported by force or is stored already. Another registry has
            // accepted it, so records carry its id, and their producers must be able to look it up.
            return (null, given);
        }

        if (normalize)
        {
            references = [.. references.Distinct().OrderBy(one => one.Name, StringComparer.Ordinal)];
        }

        return (parsed, given with { Text = _change.Limit.Charge(parsed.Print(normalize)), References = references });
    }

    private IEnumerable<string> CheckReservedFields(SchemaVersion? latest, SchemaContent content) =>
        ReservedFields(latest?.Content).Except(ReservedFields(content))
            .Select(name => $"The new schema has reserved field {name} removed from its metadata which is present "
                + "in the old schema's metadata.")
            .Concat(ReservedFields(content).Intersect(Parsed.TopLevelFields)
                .Select(name => $"The new schema has field that conflicts with the reserved field {name}."));

    private List<string> Compare(SchemaVersion old) => old.Content.Type == _given.Type
        ? _change.WithParsed(old.Subject, old.Content, before => Compare(old, before))
        : ["Incompatible because of different schema type"];

    private List<string> Compare(SchemaVersion old, ParsedSchema before)
    {
        WorkLimit limit = _change.Limit;
        bool checksForward = _config.Direction != CompatibilityLevel.Backward;
        bool checksBack = _config.Direction != CompatibilityLevel.Forward;
        bool isLenient = _config.Policy?.Known == CompatibilityPolicy.Lenient;
        IReadOnlyList<string> forward = checksForward ? before.CheckReads(Parsed, new(true, isLenient, limit)) : [];
        IReadOnlyList<string> back = checksBack ? Parsed.CheckReads(before, new(false, isLenient, limit)) : [];
        string text = old.Content.Text;
        string quoted = text.Length <= MaxQuotedLength ? $"'{text}'" : $"<truncated> '{text[..MaxQuotedLength]}...'";
        return (checksBack ? back : forward).Count == 0
            ? [.. forward]
            : [.. forward, .. back, $"{{oldSchemaVersion: {old.Version}}}", $"{{oldSchema: {quoted}}}"];
    }

    private SchemaVersion Store(int version, SchemaContent content)
    {
        string context = SubjectNames.ContextOf(_subject);
        VersionKey key = new(_subject, version);
        int id = _id
            ?? State.WithGuid(content.ComputeGuid())
                .FirstOrDefault(one => one.Context == context && one.Content.IsSame(content))?.Id
            ?? Next(State.MaxIds.GetValueOrDefault(context), "id");
        if (State.WithId(context, id).FirstOrDefault()?.Content.IsSame(content) == false)
        {
            throw RegistryError.NotPermitted.With(
                $"Overwrite new schema with id {id} in context {SubjectNames.ScopeOf(_subject)} is not permitted.");
        }

        if (!State.Contexts.Contains(context))
        {
            _change.Add(SchemaRecord.Context(context, exists: true));
        }

        foreach (SchemaVersion old in State.VersionsOf(_subject, true)
            .Where(one => one.IsDeleted && one.Id == id && one.Version < version && !State.ReferrersOf(one).Any()))
        {
            _change.Add(SchemaRecord.Tombstone(old));
        }

        _change.Add(SchemaRecord.Version(_subject, version, id, content, isDeleted: false));
        return State.Find(key, withDeleted: false)!;
    }
}
