using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Search.Decoding;

namespace KRaftSharp.Server.Admin.Search.Matching;

/// <summary>The conditions that a record must meet to be a hit of a search. Thread-safe.</summary>
/// <remarks>In the methods, <c>seen</c> holds the bits of <c>Evidence</c>: facts about the scanned records, from which
/// the search later warns of a condition that could not apply, such as a misspelled field.</remarks>
internal sealed record RecordFilter(string Topic)
{
    /// <summary>Each must occur in the key, the value or a header.</summary>
    public ShownText[] Patterns { get; init; } = [];

    public ShownKey? Key { get; init; }

    /// <summary>The required headers. A null value matches every value.</summary>
    public (TextPattern Name, TextPattern? Value)[] Headers { get; init; } = [];

    public JsonFilter[] Fields { get; init; } = [];

    public long FromMs { get; init; } = long.MinValue;

    public long ToMs { get; init; } = long.MaxValue;

    public ShownDecoder Decoder { get; init; } = new(Topic);

    /// <summary>Checks the bytes of a whole batch at once, which is much faster than parsing its records.</summary>
    /// <returns>False if only decoded records can match.</returns>
    public bool MayMatch(ReadOnlySpan<byte> payload)
    {
        bool mayMatch = Key is null || Key.MayOccurIn(payload);
        foreach (ShownText pattern in Patterns)
        {
            mayMatch = mayMatch && pattern.MayOccurIn(payload);
        }

        foreach ((TextPattern name, TextPattern? value) in Headers)
        {
            mayMatch = mayMatch && (value ?? name).MayOccurIn(payload);
        }

        return mayMatch;
    }

    /// <summary>Checks whether a batch that <see cref="MayMatch"/> rules out could match in its decoded form. Without a
    /// registry, its records are read only to find the first one that lacks its schema.</summary>
    public bool MayMatchDecoded(ReadOnlySpan<byte> payload, long seen)
    {
        bool hasRegistry = Decoder.Schemas is not null;
        return (Key is not null || Patterns.Length > 0) && (Decoder.ShowsMessagePack
            || ((hasRegistry || !Evidence.Has(seen, Evidence.Undecoded))
                && SchemaIdScan.MayHaveId(payload, keysOnly: Patterns is [], hasRegistry)));
    }

    /// <summary>Checks whether a batch without hits is worth reading for evidence that is still missing.</summary>
    public bool MayAddEvidence(ReadOnlySpan<byte> payload, long seen)
    {
        bool mayAdd = !Evidence.Has(seen, Key is null ? Evidence.Record : Evidence.Key);
        for (int i = 0; i < Headers.Length && !mayAdd; i++)
        {
            mayAdd = !Evidence.Has(seen, Evidence.Header(i)) && Headers[i].Name.MayOccurIn(payload);
        }

        return mayAdd;
    }

    /// <param name="mayMatch">The result of <see cref="MayMatch"/> for the record's batch.</param>
    /// <param name="seen">Gains the <see cref="Evidence"/> of the record.</param>
    /// <param name="check">Runs from time to time while a key or value is decoded.</param>
    public bool IsMatch(in RecordView record, bool mayMatch, ref long seen, Action? check = null)
    {
        if (record.Timestamp < FromMs || record.Timestamp > ToMs)
        {
            return false;
        }

        seen |= Evidence.Record | (record.HasKey ? Evidence.Key : 0);
        if (!HasHeaders(record, ref seen))
        {
            return false;
        }

        ShownJson? key = Key is not null || Patterns.Length > 0 ? Decode(record, isKey: true, ref seen, check) : null;
        if (Key is not null && !HasKey(Key, record, key, check))
        {
            return false;
        }

        ShownJson? value = Fields.Length + Patterns.Length > 0 ? Decode(record, isKey: false, ref seen, check) : null;
        bool isMatch = mayMatch || key is not null || value is not null;
        foreach (ShownText pattern in Patterns)
        {
            isMatch = isMatch && ((record.HasValue && IsIn(pattern, record, isKey: false, value, check))
                || (record.HasKey && IsIn(pattern, record, isKey: true, key, check)) || IsInHeaders(pattern, record));
        }

        if (!isMatch || Fields.Length == 0)
        {
            return isMatch;
        }

        seen |= Evidence.Candidate;
        ReadOnlySpan<byte> json = Decoder.FieldsOf(record.Value, value, check);
        foreach (JsonFilter condition in Fields)
        {
            isMatch = condition.IsMatch(json, ref seen, isNeeded: isMatch);
        }

        return isMatch;
    }

    private bool HasKey(ShownKey wanted, in RecordView record, ShownJson? shown, Action? check) =>
        shown is not { } key
            ? wanted.Names(record.Key, isDecoded: false)
            : wanted.Names(key.Json, isDecoded: true) || (key.Schema is { IsProtobuf: true }
                && wanted.Names(WithoutDefaults(record, isKey: true, check), isDecoded: true));

    private bool IsIn(ShownText pattern, in RecordView record, bool isKey, ShownJson? shown, Action? check)
    {
        ReadOnlySpan<byte> stored = isKey ? record.Key : record.Value;
        return shown switch
        {
            null => pattern.IsIn(stored),
            { Json: var json } when pattern.IsIn(json) => true,

            // The bytes were shown as MessagePack, but other data can look like that by chance. So search them as
            // stored too.
            { Schema: null } => pattern.IsIn(stored),
            { Schema.IsProtobuf: true } => pattern.MaySpanFields && pattern.IsIn(WithoutDefaults(record, isKey, check)),
            _ => false,
        };
    }

    // In a pipe, 'consume' prints Protobuf without its defaults, and people copy a key or a text from there too.
    private byte[]? WithoutDefaults(in RecordView record, bool isKey, Action? check) => Decoder.Schemas!.Decode(
        Topic, isKey, isKey ? record.Key : record.Value, ShownDecoder.IdHeaderOf(record, isKey), check)?.Json;

    private ShownJson? Decode(in RecordView record, bool isKey, ref long seen, Action? check)
    {
        if (!(isKey ? record.HasKey : record.HasValue))
        {
            return null;
        }

        ReadOnlySpan<byte> bytes = isKey ? record.Key : record.Value;

        // A schema id begins with the byte 0 or 1. Most records of a scan have none, and end here.
        if (record.HeaderCount == 0 && bytes is not [0 or 1, ..] && !Decoder.ShowsMessagePack)
        {
            return null;
        }

        ReadOnlySpan<byte> id = record.HeaderCount > 0 ? ShownDecoder.IdHeaderOf(record, isKey) : default;
        ShownJson? shown = Decoder.Decode(bytes, isKey, id, check);
        if (shown?.Schema is null && Decoder.NeedsSchema(bytes, id))
        {
            seen |= Evidence.Undecoded;
        }

        return shown;
    }

    private bool HasHeaders(in RecordView record, ref long seen)
    {
        bool hasAll = true;
        for (int i = 0; i < Headers.Length; i++)
        {
            (TextPattern name, TextPattern? value) = Headers[i];
            bool isFound = false;
            foreach (RecordHeaderView header in record.Headers)
            {
                if (name.IsEqualTo(header.Key))
                {
                    seen |= Evidence.Header(i);
                    isFound |= value is null || (header.HasValue && value.IsEqualTo(header.Value));
                }
            }

            hasAll &= isFound;
        }

        return hasAll;
    }

    private static bool IsInHeaders(ShownText pattern, in RecordView record)
    {
        foreach (RecordHeaderView header in record.Headers)
        {
            if (pattern.IsIn(header.Key) || (header.HasValue && pattern.IsIn(header.Value)))
            {
                return true;
            }
        }

        return false;
    }
}
