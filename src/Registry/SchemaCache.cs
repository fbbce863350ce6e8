using KRaftSharp.Registry.State;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Registry;

/// <summary>A stored schema in parsed form, or the reason why it cannot be used.</summary>
internal sealed record CachedSchema(ParsedSchema? Schema, string? Error, List<SchemaImport> Imports, long Bytes);

/// <summary>The parsed schemas that all searches and writes of records on a node share. When it is full, the oldest
/// leave. Thread-safe.</summary>
internal sealed class SchemaCache(long maxBytes)
{
    private const int LargeLength = 256 * 1024;

    private readonly OrderedDictionary<SchemaContent, CachedSchema> _entries = new(ReferenceEqualityComparer.Instance);
    private readonly Lock _largeParse = new();
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <param name="check">Runs during a parse, as <see cref="WorkLimit.Check"/> does.</param>
    /// <exception cref="FormatException">A reference does not exist.</exception>
    public CachedSchema Get(RegistryState state, SchemaVersion version, Action? check)
    {
        SchemaContent content = version.Content;
        List<SchemaImport> imports = state.ImportsOf(version.Subject, content);
        if (Find(content, imports) is { } known)
        {
            return known;
        }

        long length = content.Text.Length + imports.Sum(import => (long)import.Text.Length);
        if (length < LargeLength)
        {
            return Add(content, Parse(content, imports, check));
        }

        // The threads of a search meet a new schema at the same time, and each parsed copy could be as large as the
        // cache. So only one thread at a time parses a large schema. Before waiting for that lock, call the check as a
        // long parse would, so that a caller that must not block can throw and leave.
        for (long counted = 0; counted < length; counted += LargeLength / 32)
        {
            check?.Invoke(); // lets a caller that must not wait leave first
        }

        lock (_largeParse)
        {
            return Find(content, imports) ?? Add(content, Parse(content, imports, check));
        }
    }

    private CachedSchema? Find(SchemaContent content, List<SchemaImport> imports)
    {
        lock (_entries)
        {
            // A write in IMPORT mode can replace a referenced version. So an entry is valid only while the texts of its
            // references are the same.
            return _entries.TryGetValue(content, out CachedSchema? known) && known.Imports.SequenceEqual(imports)
                ? known
                : null;
        }
    }

    private CachedSchema Parse(SchemaContent content, List<SchemaImport> imports, Action? check)
    {
        WorkLimit limit = new(WorkLimit.RequestSteps, maxBytes - Footprint.EntryBytes) { Check = check };
        long entryBytes = Footprint.EntryBytes + (64L * imports.Count);
        try
        {
            ParsedSchema schema = SchemaLanguages.Parse(content.Type, content.Text, imports, isStrict: false, limit);
            return new CachedSchema(schema, null, imports, entryBytes + limit.HeldBytes);
        }
        catch (FormatException error)
        {
            return new CachedSchema(null, error.Message, imports, entryBytes + Footprint.Of(content.Text));
        }
    }

    private CachedSchema Add(SchemaContent content, CachedSchema entry)
    {
        lock (_entries)
        {
            _bytes += entry.Bytes - (_entries.Remove(content, out CachedSchema? old) ? old.Bytes : 0);
            while (_bytes > maxBytes && _entries.Count > 0)
            {
                _bytes -= _entries.GetAt(0).Value.Bytes;
                _entries.RemoveAt(0);
            }

            return _entries[content] = entry;
        }
    }
}
