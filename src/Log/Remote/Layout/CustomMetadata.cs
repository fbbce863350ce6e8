using System.Text;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The facts in a segment's custom metadata, which is a section of tagged fields.</summary>
/// <param name="StoredBytes">The size of the three objects.</param>
/// <param name="Path">The key without prefix and ending.</param>
/// <param name="TransactionCrc">The checksum of the transaction index, in a tag of our own that the plugin skips. A
/// changed bit in that index would show aborted records, and nothing else can reveal it.</param>
internal readonly record struct CustomMetadata(long? StoredBytes, string? Prefix, string? Path, uint? TransactionCrc)
{
    private const int StoredBytesTag = 0;
    private const int PrefixTag = 1;
    private const int PathTag = 2;
    private const int TransactionCrcTag = 10_000;
    private const int MaxBytesWithoutTexts = 64;

    /// <summary>Returns no facts for bytes in another format, such as those of another plugin.</summary>
    public static CustomMetadata Parse(byte[]? bytes)
    {
        WireReader section = new(bytes);
        CustomMetadata found = default;
        foreach (TaggedField field in section.ReadUnknownTags() ?? [])
        {
            WireReader value = new(field.Data);
            found = field.Tag switch
            {
                StoredBytesTag => found with { StoredBytes = value.ReadVarlong() },
                PrefixTag => found with { Prefix = value.ReadString(compact: true) },
                PathTag => found with { Path = value.ReadString(compact: true) },
                TransactionCrcTag => found with { TransactionCrc = value.ReadUInt32() },
                _ => found,
            };
            if (value.HasError)
            {
                return default;
            }
        }

        return section.HasError ? default : found;
    }

    /// <summary>Returns null if there are no facts.</summary>
    public byte[]? ToBytes()
    {
        if (this == default)
        {
            return null;
        }

        int maxBytes = MaxBytesWithoutTexts + Encoding.UTF8.GetByteCount(Prefix + Path);
        byte[] values = new byte[maxBytes];
        WireWriter writer = new(values);
        TaggedFields fields = [];
        int start = 0;
        if (StoredBytes is { } storedBytes)
        {
            writer.WriteVarlong(storedBytes);
            End(StoredBytesTag, writer.Position);
        }

        foreach ((int tag, string? text) in new[] { (PrefixTag, Prefix), (PathTag, Path) })
        {
            if (text is not null)
            {
                writer.WriteString(text, compact: true);
                End(tag, writer.Position);
            }
        }

        if (TransactionCrc is { } crc)
        {
            writer.WriteUInt32(crc);
            End(TransactionCrcTag, writer.Position);
        }

        byte[] bytes = new byte[maxBytes];
        WireWriter section = new(bytes);
        section.WriteTags(fields);
        return bytes[..section.Position];

        void End(int tag, int end)
        {
            fields.Add(tag, values.AsMemory(start..end));
            start = end;
        }
    }
}
