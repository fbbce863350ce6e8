using System.Collections.Concurrent;
using System.Text;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Registry;

/// <summary>A key or value as JSON in UTF-8, with the schema that it was written with.</summary>
public sealed record DecodedRecord(int Id, string Type, string Subject, int Version, byte[] Json);

/// <summary>Decodes keys and values in the registry's wire format. Thread-safe.</summary>
public sealed class RecordDecoder
{
    private readonly RegistryState _state;
    private readonly ConcurrentDictionary<VersionKey, Lazy<ParsedSchema>> _parsed = new();

    internal RecordDecoder(RegistryState state) => _state = state;

    /// <summary>Returns the name of the record header that can hold the schema's guid.</summary>
    public static ReadOnlySpan<byte> HeaderName(bool isKey) => SchemaFrame.HeaderName(isKey);

    /// <summary>Returns null if the bytes name no known schema, or do not match it.</summary>
    public DecodedRecord? Decode(string topic, bool isKey, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> idHeader)
    {
        if (SchemaFrame.Read(bytes, idHeader) is not { } frame)
        {
            return null;
        }

        string subject = topic + (isKey ? "-key" : "-value");
        SchemaVersion? version = frame.Guid is { } guid
            ? _state.WithGuid(guid).MaxBy(one => one.Subject == subject)
            : _state.FindById(frame.Id, subject);
        if (version is null)
        {
            return null;
        }

        try
        {
            int start = frame.PayloadStart(bytes, idHeader, version.Content.IsProtobuf, out int[] path);
            byte[] json = Encoding.UTF8.GetBytes(SchemaOf(version).Decode(bytes[start..], path));
            return new DecodedRecord(version.Id, version.Content.Type, version.Subject, version.Version, json);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private ParsedSchema SchemaOf(SchemaVersion version) =>
        _parsed.GetOrAdd(version.Key, _ => new(() => _state.Parse(version.Subject, version.Content))).Value;
}
