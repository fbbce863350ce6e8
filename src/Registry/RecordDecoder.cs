using System.Collections.Concurrent;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry;

/// <summary>A key or value as JSON in UTF-8, with the schema that it was written with.</summary>
public sealed record DecodedRecord(int Id, string Type, string Subject, int Version, byte[] Json)
{
    /// <summary>A hash of the schema, which unlike the id is the same in every registry.</summary>
    public Guid Guid { get; init; }

    /// <summary>True if the version was deleted softly, so that its subject no longer lists it.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The contents of the parts that are only bytes, such as the value of a Protobuf Any.</summary>
    public IReadOnlyList<byte[]> Bytes { get; init; } = [];

    /// <summary>True if the record has a date or time of Avro, or Protobuf's Timestamp.</summary>
    public bool HasDates { get; init; }

    /// <summary>True if the record has another well-known type of Protobuf, such as a wrapper or a Struct.</summary>
    public bool HasShortForms { get; init; }
}

/// <summary>Decodes keys and values in the registry's wire format. Thread-safe.</summary>
public sealed class RecordDecoder
{
    // Bounds the cache of ids. The first bytes of records without a schema can look like any number of different ids.
    private const int MaxKnownIds = 1024;

    private readonly RegistryState _state;
    private readonly SchemaCache _cache;
    private readonly DecodeBuffers _buffers;
    private readonly Func<string, bool, SubjectRule> _ruleOf;
    private readonly ConcurrentDictionary<(string Topic, bool IsKey, SchemaFrame Frame), Known?> _known = new();
    private int _lookups;

    internal RecordDecoder(
        RegistryState state, SchemaCache cache, DecodeBuffers buffers, Func<string, bool, SubjectRule> ruleOf) =>
        (_state, _cache, _buffers, _ruleOf) = (state, cache, buffers, ruleOf);

    /// <summary>False if the registry's topic could not be read, so that some or all schemas may be missing.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>True if a key or value begins with a schema id, or its header has one.</summary>
    public static bool HasSchemaId(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> idHeader) =>
        SchemaFrame.IsLikely(bytes, idHeader);

    /// <summary>True if the value of a header names a schema of this registry.</summary>
    public bool Knows(string topic, bool isKey, ReadOnlySpan<byte> idHeader) =>
        SchemaFrame.Read([], idHeader) is { } frame && Find(topic, isKey, frame) is not null;

    /// <summary>Returns null if the bytes name no known schema, do not match it, or exceed a limit.</summary>
    /// <param name="check">Runs after about 50 microseconds of work. It may pause the work, or throw to end it.</param>
    /// <param name="withDefaults">True to show the fields that Protobuf leaves out, unless they exceed a limit.</param>
    /// <param name="withDates">True to show dates as text, and Protobuf's well-known types in short form.</param>
    public DecodedRecord? Decode(
        string topic, bool isKey, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> idHeader, Action? check = null,
        bool withDefaults = false, bool withDates = false)
    {
        if (SchemaFrame.Read(bytes, idHeader) is not { } frame || Find(topic, isKey, frame) is not { } known)
        {
            return null;
        }

        try
        {
            if (SchemaOf(known, check) is not { } schema)
            {
                return null;
            }

            SchemaVersion version = known.Version;
            long steps = Math.Min(WorkLimit.StepsFor(bytes.Length), WorkLimit.RequestSteps);
            JsonOutput json = _buffers.OfThread();
            List<byte[]> fields = json.Bytes = [];
            WorkLimit limit = new(steps, 2L * _buffers.MaxBytes) { Check = check };
            SchemaCodec.Decode(schema, bytes, idHeader, json, withDefaults, limit, withDates);
            json.Bytes = null;
            return new(version.Id, version.Content.Type, version.Subject, version.Version, json.Written.ToArray())
            {
                Guid = version.Guid,
                IsDeleted = version.IsDeleted,
                Bytes = fields,
                HasDates = json.HasDates,
                HasShortForms = json.HasShortForms,
            };
        }
        catch (LimitException) when (withDefaults && known.IsProtobuf)
        {
            return Decode(topic, isKey, bytes, idHeader, check, withDefaults: false, withDates);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private Known? Find(string topic, bool isKey, SchemaFrame frame)
    {
        if (_known.TryGetValue((topic, isKey, frame), out Known? known))
        {
            return known;
        }

        SchemaVersion? version = _ruleOf(topic, isKey).Find(_state, frame);
        if (Interlocked.Increment(ref _lookups) % MaxKnownIds == 0)
        {
            _known.Clear();
        }

        return _known[(topic, isKey, frame)] = version is null ? null : new Known(version);
    }

    private ParsedSchema? SchemaOf(Known known, Action? check)
    {
        if (known.Parsed is not { } parsed || !parsed.TryGetTarget(out CachedSchema? cached))
        {
            known.Parsed = new WeakReference<CachedSchema>(cached = _cache.Get(_state, known.Version, check));
        }

        return cached.Schema;
    }

    private sealed class Known(SchemaVersion version)
    {
        public SchemaVersion Version => version;

        public bool IsProtobuf { get; } = version.Content.IsProtobuf;

        /// <summary>Weak, so that a long search keeps no schema that has left the cache.</summary>
        public WeakReference<CachedSchema>? Parsed { get; set; }
    }
}
