using System.Buffers;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Registry;

/// <summary>Converts JSON to the registry's wire format. Protobuf uses the first message.</summary>
internal static class RecordEncoder
{
    /// <exception cref="FormatException">The JSON does not match the schema, or exceeds the limit.</exception>
    public static byte[] Encode(SchemaVersion version, CachedSchema cached, ReadOnlyMemory<byte> json, WorkLimit limit)
    {
        ParsedSchema schema = cached.Schema ?? throw new FormatException($"schema {version.Id}: {cached.Error}");
        int[] path = version.Content.IsProtobuf ? [0] : [];
        CountedOutput output = new(limit);
        output.Write<byte>(new SchemaFrame(version.Id, null).ToBytes(path));
        schema.Encode(json, path, output, limit);
        return output.ToArray();
    }

    // The defaults of a schema can make the payload far larger than its JSON.
    private sealed class CountedOutput(WorkLimit limit) : IBufferWriter<byte>
    {
        private readonly ArrayBufferWriter<byte> _bytes = new();

        public void Advance(int count) => _bytes.Advance(count);

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            if (_bytes.FreeCapacity < Math.Max(1, sizeHint))
            {
                limit.Hold(2L * (_bytes.Capacity + sizeHint));
            }

            return _bytes.GetMemory(sizeHint);
        }

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public byte[] ToArray() => _bytes.WrittenSpan.ToArray();
    }
}
