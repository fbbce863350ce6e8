using System.Collections.Concurrent;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry;

public enum VerdictKind
{
    Valid,
    Invalid,

    /// <summary>Invalid for the schemas that this node has loaded. A newer registration can make it valid.</summary>
    Unknown,
    OverBudget,
}

/// <param name="Reason">For an invalid or unknown key or value: a clause that names its subject and field.</param>
public readonly record struct Verdict(VerdictKind Kind, string? Reason = null);

/// <summary>Checks either the keys or the values of one topic against the schemas that this node has loaded. If a key
/// or value is valid, and its schema was used before, the check allocates nothing. Thread-safe.</summary>
public sealed class RecordValidator
{
    private const int StepsPerLookup = 20;
    private const int MaxPathsOfAnId = 256;

    private readonly SubjectRule _rule;
    private readonly StateLoader _loader;
    private readonly SchemaCache _cache;
    private readonly bool _checksPayload;
    private readonly bool _allowsPlainJson;
    private Lookups _lookups = new(new RegistryState());

    internal RecordValidator(
        SubjectRule rule, bool checksPayload, bool allowsPlainJson, StateLoader loader, SchemaCache cache) =>
        (_rule, _checksPayload, _allowsPlainJson, _loader, _cache) =
            (rule, checksPayload, allowsPlainJson, loader, cache);

    public bool IsKey => _rule.IsKey;

    /// <param name="header">The value of the record's header with the schema id; empty without one.</param>
    public Verdict Check(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, ValidationBudget budget)
    {
        Lookups lookups = Volatile.Read(ref _lookups);
        if (_loader.Current is { } state && !lookups.IsFor(state))
        {
            Volatile.Write(ref _lookups, lookups = new(state));
        }

        try
        {
            return SchemaFrame.Read(data, header) is { } frame
                ? CheckFramed(lookups, frame, data, header, budget)
                : CheckPlain(lookups, data, budget);
        }
        catch (Exception error) when (error is LimitException or OperationCanceledException)
        {
            return new(VerdictKind.OverBudget);
        }
        catch (FormatException error)
        {
            const int StepsPerException = 200;
            budget.Limit.ReleaseTo(0);
            budget.Charge(StepsPerException);
            return Refuse(VerdictKind.Invalid, $"cannot be checked against {Expected(lookups)}: {error.Message}");
        }
    }

    private static bool HasPayloadType(Accepted accepted, out PayloadType? type)
    {
        type = null;
        return accepted.Type?.TryGetTarget(out type) != false;
    }

    private Verdict Refuse(VerdictKind kind, string reason) => new(kind, $"the {_rule.Side} {reason}");

    private string Expected(Lookups lookups) => _rule.Strategy == SubjectStrategy.TopicName
        ? $"subject '{_rule.SubjectsIn(lookups.State, null)[0]}'"
        : "the subject of its type";

    private Verdict CheckFramed(
        Lookups lookups, SchemaFrame frame, ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, ValidationBudget budget)
    {
        ReadOnlySpan<byte> named = header.IsEmpty ? data : header;
        Accepted? accepted = null;
        PayloadType? type = null;
        foreach (Accepted one in lookups.ById.TryGetValue(frame, out Accepted[]? known) ? known : [])
        {
            if (named.StartsWith(one.Prefix) && HasPayloadType(one, out type))
            {
                accepted = one;
                break;
            }
        }

        if (accepted is null)
        {
            if (!budget.MayParse)
            {
                return new(VerdictKind.OverBudget);
            }

            budget.Limit.Step(StepsPerLookup + lookups.State.Associations.Count);
            if (Find(lookups, frame, named, budget, out type, out string? reason) is not { } found)
            {
                return Refuse(VerdictKind.Unknown, reason!);
            }

            lookups.Add(frame, accepted = found);
        }

        ReadOnlySpan<byte> payload = header.IsEmpty ? data[accepted.Prefix.Length..] : data;
        return CheckPayload(accepted, type, payload, VerdictKind.Invalid, budget);
    }

    /// <summary>Returns null, with the reason, unless the id belongs to a subject that the topic accepts. Deleted
    /// versions count until they are deleted permanently.</summary>
    private Accepted? Find(
        Lookups lookups, SchemaFrame frame, ReadOnlySpan<byte> named, ValidationBudget budget, out PayloadType? type,
        out string? reason)
    {
        RegistryState state = lookups.State;
        (type, string? typeName, int end) = (null, null, frame.Length);
        string id = frame.Guid is { } guid ? $"guid {guid}" : $"id {frame.Id}";
        if (_rule.Strategy != SubjectStrategy.TopicName)
        {
            if (state.Find(frame, SubjectNames.Qualify(_rule.StoredContext, "")) is not { } any)
            {
                reason = $"has the schema {id}, which is not registered";
                return null;
            }

            typeName = TypeOf(state, any, frame, named, budget, out end).Name
                ?? throw new FormatException($"schema {any.Id} has no title, from which to make the subject");
        }

        string[] subjects = _rule.SubjectsIn(state, typeName);
        if (subjects.Select(subject => state.FindIn(subject, frame)).FirstOrDefault(one => one is not null)
            is not { } version)
        {
            reason = $"has the schema {id}, which is not registered in subject '{subjects[0]}'";
            return null;
        }

        (type, reason) = (_checksPayload ? TypeOf(state, version, frame, named, budget, out end) : null, null);
        return new(version, named[..end].ToArray(), type is null ? null : new(type));
    }

    private PayloadType TypeOf(
        RegistryState state, SchemaVersion version, SchemaFrame frame, ReadOnlySpan<byte> named,
        ValidationBudget budget, out int end)
    {
        end = frame.End(named, version.Content.IsProtobuf, out int[] path);
        return Parse(state, version, budget).TypeAt(path);
    }

    private ParsedSchema Parse(RegistryState state, SchemaVersion version, ValidationBudget budget)
    {
        CachedSchema cached = budget.Parse(check => _cache.Get(state, version, check));
        return cached.Schema
            ?? throw new FormatException($"this node cannot parse schema {version.Id}: {cached.Error}");
    }

    private Verdict CheckPlain(Lookups lookups, ReadOnlySpan<byte> data, ValidationBudget budget)
    {
        if (lookups.LatestJson is not { } latest || !HasPayloadType(latest, out PayloadType? type))
        {
            if (!budget.MayParse)
            {
                return new(VerdictKind.OverBudget);
            }

            RegistryState state = lookups.State;
            budget.Limit.Step(StepsPerLookup + state.Associations.Count);
            bool mayBeJson = _allowsPlainJson && _rule.Strategy == SubjectStrategy.TopicName;
            if ((mayBeJson ? _rule.SubjectsIn(state, null).Select(state.Latest).LastOrDefault(one => one is not null)
                : null) is not { } version || version.Content.Type != SchemaLanguage.Json.Upper())
            {
                const string NoId = "has no schema id, neither in front nor in a header";
                return mayBeJson
                    ? Refuse(VerdictKind.Unknown, $"{NoId}, and {Expected(lookups)} has no JSON Schema for plain JSON")
                    : Refuse(VerdictKind.Invalid, $"{NoId}. Write it with a serializer for {Expected(lookups)}");
            }

            type = Parse(state, version, budget).TypeAt([]);
            lookups.LatestJson = latest = new(version, [], new(type));
        }

        // A mismatch is Unknown instead of Invalid, because the producer may know a newer version than this node.
        return CheckPayload(latest, type, data, VerdictKind.Unknown, budget);
    }

    private Verdict CheckPayload(
        Accepted accepted, PayloadType? type, ReadOnlySpan<byte> payload, VerdictKind ifWrong, ValidationBudget budget)
    {
        SchemaVersion version = accepted.Version;
        return type?.Check(payload, budget.Limit) is { } mismatch
            ? Refuse(
                ifWrong,
                $"does not match version {version.Version} of subject '{version.Subject}' (id {version.Id}): "
                + Shorten(mismatch))
            : default;

        // Keep the end of a long message, because it names the innermost field and the cause.
        static string Shorten(string text) => text.Length <= 500 ? text : $"...{text[^500..]}";
    }

    /// <summary>A schema that the topic accepts.</summary>
    /// <param name="Prefix">The id, followed by the indexes of a Protobuf message if they matter.</param>
    /// <param name="Type">Null if only the id is checked. Weak, so that a topic keeps no schema that has left the
    /// cache.</param>
    private sealed record Accepted(SchemaVersion Version, byte[] Prefix, WeakReference<PayloadType>? Type);

    /// <summary>The schemas that records have used since the registry last changed.</summary>
    private sealed class Lookups(RegistryState state)
    {
        public RegistryState State => state;

        public ConcurrentDictionary<SchemaFrame, Accepted[]> ById { get; } = new(concurrencyLevel: 1, capacity: 4);

        public Accepted? LatestJson { get; set; }

        public bool IsFor(RegistryState other) => ReferenceEquals(other.Subjects, state.Subjects)
            && ReferenceEquals(other.Configs, state.Configs) && ReferenceEquals(other.Associations, state.Associations);

        // Threads that race may lose an entry, which is then looked up again.
        public void Add(SchemaFrame frame, Accepted accepted) =>
            ById[frame] = [accepted, .. ById.GetValueOrDefault(frame, []).Take(MaxPathsOfAnId)];
    }
}
