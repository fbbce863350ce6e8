using KRaftSharp.Protocol.Records;
using KRaftSharp.Registry;
using KRaftSharp.Server.Admin.Search.Decoding;

namespace KRaftSharp.Server.Admin.Search.Matching;

/// <summary>The conditions that a record must meet. Thread-safe.</summary>
internal sealed record RecordFilter(string Topic)
{
    /// <summary>Each must occur in the key, the value or a header.</summary>
    public TextPattern[] Patterns { get; init; } = [];

    public TextPattern? Key { get; init; }

    /// <summary>The required headers. A null value matches every value.</summary>
    public (TextPattern Name, TextPattern? Value)[] Headers { get; init; } = [];

    public JsonFilter[] Fields { get; init; } = [];

    public long FromMs { get; init; } = long.MinValue;

    public long ToMs { get; init; } = long.MaxValue;

    /// <summary>If set, keys and values with a schema are matched as JSON.</summary>
    public RecordDecoder? Decoder { get; init; }

    /// <summary>If set, <see cref="Fields"/> also match values in MessagePack.</summary>
    public MessagePackDecoder? MessagePack { get; init; }

    /// <summary>True if hits show MessagePack as JSON, so that the key and the patterns must match that too.</summary>
    public bool ShowsMessagePack { get; init; }

    /// <summary>True if a record can match although its stored bytes do not.</summary>
    public bool Decodes => Decoder is not null || ShowsMessagePack;

    /// <summary>Checks the bytes of a whole batch at once, which is much faster than parsing its records.</summary>
    /// <returns>False if only decoded records can match.</returns>
    public bool MayMatch(ReadOnlySpan<byte> payload)
    {
        bool mayMatch = Key is null || Key.MayOccurIn(payload);
        foreach (TextPattern pattern in Patterns)
        {
            mayMatch = mayMatch && pattern.MayOccurIn(payload);
        }

        foreach ((TextPattern name, TextPattern? value) in Headers)
        {
            mayMatch = mayMatch && (value ?? name).MayOccurIn(payload);
        }

        return mayMatch;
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
        if (!HasHeaders(record, ref seen) || !(mayMatch || Decodes))
        {
            return false;
        }

        byte[]? keyJson = Key is not null || Patterns.Length > 0 ? Decode(record, isKey: true, check) : null;
        ReadOnlySpan<byte> key = keyJson is null ? record.Key : keyJson;
        if (Key is not null && !Key.IsEqualTo(key)
            && !(keyJson is [(byte)'"', .., _] && Key.IsEqualTo(key[1..^1])))
        {
            return false;
        }

        byte[]? valueJson = Fields.Length + Patterns.Length > 0 ? Decode(record, isKey: false, check) : null;
        ReadOnlySpan<byte> value = valueJson is null ? record.Value : valueJson;
        bool isMatch = mayMatch || keyJson is not null || valueJson is not null;
        foreach (TextPattern pattern in Patterns)
        {
            isMatch = isMatch && ((record.HasValue && pattern.IsIn(value)) || (record.HasKey && pattern.IsIn(key))
                || IsInHeaders(pattern, record) || IsInPacked(pattern, record.Key, keyJson)
                || IsInPacked(pattern, record.Value, valueJson));
        }

        if (!isMatch || Fields.Length == 0)
        {
            return isMatch;
        }

        seen |= Evidence.Candidate;
        if (valueJson is null && MessagePack?.Decode(value, check) is { } unpacked)
        {
            value = unpacked;
        }

        foreach (JsonFilter condition in Fields)
        {
            isMatch = condition.IsMatch(value, ref seen, isNeeded: isMatch);
        }

        return isMatch;
    }

    // JSON escapes some characters, and other bytes can look like MessagePack by chance.
    private static bool IsInPacked(TextPattern pattern, ReadOnlySpan<byte> stored, byte[]? json) =>
        json is not null && MessagePackFrame.IsLikely(stored) && pattern.IsIn(stored);

    private byte[]? Decode(in RecordView record, bool isKey, Action? check) => DecodeBySchema(record, isKey, check)
        ?? (ShowsMessagePack ? MessagePack?.Decode(isKey ? record.Key : record.Value, check) : null);

    private byte[]? DecodeBySchema(in RecordView record, bool isKey, Action? check)
    {
        if (Decoder is null || !(isKey ? record.HasKey : record.HasValue))
        {
            return null;
        }

        ReadOnlySpan<byte> id = default;
        foreach (RecordHeaderView header in record.Headers)
        {
            id = header.Key.SequenceEqual(RecordDecoder.HeaderName(isKey)) ? header.Value : id;
        }

        return Decoder.Decode(Topic, isKey, isKey ? record.Key : record.Value, id, check)?.Json;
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

    private static bool IsInHeaders(TextPattern pattern, in RecordView record)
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
