using System.Text;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>The conditions that a record must meet to be a hit of a search. Thread-safe.</summary>
/// <remarks>In the methods, <c>seen</c> holds the bits of <c>Evidence</c>: facts about the scanned records, from which
/// the search later warns of a condition that could not apply, such as a misspelled field.</remarks>
internal sealed record RecordFilter(string Topic)
{
    private const int MaxShownKeyBytes = 1000;

    /// <summary>Each must occur in the key, the value or a header.</summary>
    public ShownText[] Patterns { get; init; } = [];

    public ShownKey? Key { get; init; }

    /// <summary>The required headers. A null value matches every value.</summary>
    public (TextPattern Name, ShownKey? Value)[] Headers { get; init; } = [];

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

        foreach ((TextPattern name, ShownKey? value) in Headers)
        {
            mayMatch = mayMatch && (value?.MayOccurIn(payload) ?? name.MayOccurIn(payload));
        }

        return mayMatch;
    }

    /// <summary>Checks whether a batch that <see cref="MayMatch"/> rules out could have a searched value in one of its
    /// <see cref="BinaryForms"/>, or in the chosen form of the keys.</summary>
    public bool MayMatchBinary(ReadOnlySpan<byte> payload)
    {
        bool mayMatch = (Decoder.KeyFormat is not null && (Key is not null || Patterns.Length > 0))
            || Key?.Forms.MayOccurIn(payload) == true;
        foreach (ShownText pattern in Patterns)
        {
            mayMatch = mayMatch || pattern.Forms.MayOccurIn(payload);
        }

        foreach ((TextPattern name, ShownKey? value) in Headers)
        {
            mayMatch = mayMatch || (value is not null && value.Forms.MayOccurIn(payload) && name.MayOccurIn(payload));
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
        if (Key is not null && !HasKey(Key, record, key, ref seen, check))
        {
            return false;
        }

        ShownJson? value = Fields.Length + Patterns.Length > 0 ? Decode(record, isKey: false, ref seen, check) : null;

        // If the only text of the search is not in the bytes of the batch, it need not be looked for in each record.
        bool mayBeStored = mayMatch || Key is not null || Headers.Length + Patterns.Length > 1, isMatch = true;
        foreach (ShownText pattern in Patterns)
        {
            isMatch = isMatch && (IsIn(pattern, record, isKey: false, value, mayBeStored, check)
                || IsIn(pattern, record, isKey: true, key, mayBeStored, check)
                || IsInHeaders(pattern, record, mayBeStored));
        }

        if (!isMatch || Fields.Length == 0)
        {
            return isMatch;
        }

        seen |= Evidence.Candidate;
        ReadOnlySpan<byte> json = !record.HasValue && Array.Exists(Fields, static one => one.FindsTombstones)
            ? "null"u8
            : Decoder.FieldsOf(record.Value, value, check);
        bool needsDated = value?.Schema is { } schema && (schema.HasShortForms
            || (schema.HasDates && Array.Exists(Fields, static one => one.MayCompareDates)));
        byte[]? dated = needsDated ? WithDates(record, isKey: false, value, check) : null;
        foreach (JsonFilter condition in Fields)
        {
            isMatch = condition.IsMatch(json, ref seen, isNeeded: isMatch, dated);
        }

        return isMatch;
    }

    /// <summary>Returns the start of a record's key as a search shows it.</summary>
    public string ShowKey(in RecordView record, Action? check)
    {
        long seen = 0;
        ReadOnlySpan<byte> key = Decode(record, isKey: true, ref seen, check) is { } shown ? shown.Json : record.Key;
        return key.Length > MaxShownKeyBytes
            ? $"{Encoding.UTF8.GetString(key[..MaxShownKeyBytes])}..."
            : Encoding.UTF8.GetString(key);
    }

    private static bool IsStoredAs(ShownKey wanted, ReadOnlySpan<byte> stored) =>
        wanted.Names(stored, isDecoded: false) || wanted.Forms.Names(stored) || wanted.Value?.IsEqualTo(stored) == true;

    private static bool IsDecodedAs(ShownKey wanted, byte[]? json) => json is not null
        && (wanted.Names(json, isDecoded: true) || wanted.Value?.IsEqualTo(json.AsSpan().Trim((byte)'"')) == true);

    private static bool IsInBytes(ShownText pattern, DecodedRecord decoded) =>
        decoded.Bytes.Any(field => pattern.IsIn(field, mayHoldJson: true));

    private bool HasKey(ShownKey wanted, in RecordView record, ShownJson? shown, ref long seen, Action? check)
    {
        if (record.HasKey && Decoder.KeyFormat?.ToText(record.Key) is { } text)
        {
            // The user has said what the keys are, so the key in another form is no hit.
            return text == wanted.Formatted;
        }

        // A number can look like MessagePack or like a schema id by chance, so the stored bytes always count.
        bool isMatch = shown is not { } key
            ? IsStoredAs(wanted, record.Key)
            : IsDecodedAs(wanted, key.Json) || wanted.Forms.Names(record.Key)
                || (key.Schema is null && wanted.Names(record.Key, isDecoded: false))
                || IsDecodedAs(wanted, WithDates(record, isKey: true, key, check));
        if (!isMatch && !Evidence.Has(seen, Evidence.SimilarKey) && (wanted.Forms.IsNumberLikeText(record.Key)
            || wanted.IsFieldOf(shown is null ? record.Key : shown.Value.Json)))
        {
            seen |= Evidence.SimilarKey;
        }

        return isMatch;
    }

    private bool IsIn(
        ShownText pattern, in RecordView record, bool isKey, ShownJson? shown, bool mayBeStored, Action? check)
    {
        if (!(isKey ? record.HasKey : record.HasValue))
        {
            return false;
        }

        // Where a schema decodes the bytes, a match in them is no hit: it can run on into a tag or a length.
        ReadOnlySpan<byte> stored = isKey ? record.Key : record.Value;
        DecodedRecord? schema = shown?.Schema;
        if ((mayBeStored && (schema is null ? pattern.IsIn(stored, shown is not null) : IsInBytes(pattern, schema)))
            || pattern.Forms.AreIn(stored)
            || (shown is { } decoded && pattern.IsIn(decoded.Json))
            || ((pattern.MayBeDate || schema is { HasShortForms: true })
                && WithDates(record, isKey, shown, check) is { } dated && pattern.IsIn(dated)))
        {
            return true;
        }

        // People also copy a part of a UUID without its dashes.
        return isKey && Decoder.KeyFormat?.ToText(stored) is { } text
            && (pattern.IsIn(Encoding.UTF8.GetBytes(text))
                || (Guid.TryParse(text, out Guid id) && pattern.IsIn(Encoding.UTF8.GetBytes($"{id:N}"))));
    }

    private byte[]? WithDates(in RecordView record, bool isKey, ShownJson? shown, Action? check) => shown is null
        ? null
        : Decoder.WithDates(isKey ? record.Key : record.Value, isKey, SchemaIdHeader.Of(record, isKey), shown, check);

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

        ReadOnlySpan<byte> id = record.HeaderCount > 0 ? SchemaIdHeader.Of(record, isKey) : default;
        ShownJson? shown = Decoder.Decode(bytes, isKey, id, check);
        if (shown?.Schema is null && Decoder.NeedsSchema(bytes, id)
            && !(isKey && Decoder.KeyFormat?.Size == bytes.Length))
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
            (TextPattern name, ShownKey? value) = Headers[i];
            bool isFound = false;
            foreach (RecordHeaderView header in record.Headers)
            {
                if (name.IsEqualTo(header.Key))
                {
                    seen |= Evidence.Header(i);
                    isFound |= value is null || (header.HasValue && IsStoredAs(value, header.Value));
                }
            }

            hasAll &= isFound;
        }

        return hasAll;
    }

    private static bool IsInHeaders(ShownText pattern, in RecordView record, bool mayBeStored)
    {
        foreach (RecordHeaderView header in record.Headers)
        {
            if ((mayBeStored && (pattern.IsIn(header.Key) || (header.HasValue && pattern.IsIn(header.Value))))
                || pattern.Forms.AreIn(header.Value))
            {
                return true;
            }
        }

        return false;
    }
}
