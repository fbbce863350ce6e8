using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Unit.Architecture;

namespace KRaftSharp.Tests.Unit.Protocol.Records;

/// <summary>A log with the formats 0 and 1 in each codec, with gaps and tombstones. It ends at offset 36.</summary>
internal static class LegacyVectors
{
    private static readonly string[][] Rows =
        [.. SourceTree.Lines("tests/Unit/Protocol/Records/legacy-messages.txt").Skip(1).Select(one => one.Split(' '))];

    public static byte[][] Parts => [.. Rows.Select(row => Convert.FromHexString(row[2]))];

    public static byte[] Bytes => [.. Parts.SelectMany(part => part)];

    public static string[] Records => [.. Rows.SelectMany(row => row[1].Split(','))];

    public static void UpdateCrc(Span<byte> message) =>
        BinaryPrimitives.WriteUInt32BigEndian(message[12..], Crc32.HashToUInt32(message[16..]));

    public static List<string> Read(ReadOnlySpan<byte> bytes)
    {
        List<string> found = [];
        foreach (RecordBatchView batch in new RecordBatchEnumerator(bytes))
        {
            Assert.True(batch.IsCrcValid());
            using RecordReader reader = new(batch);
            while (reader.MoveNext())
            {
                RecordView one = reader.Current;
                found.Add($"{one.Offset}@{one.Timestamp}:{Encoding.UTF8.GetString(one.Key)}="
                    + (one.HasValue ? Encoding.UTF8.GetString(one.Value) : "null"));
            }

            found.AddRange(reader.Error == RecordErrorKind.None ? [] : ["error"]);
        }

        return found;
    }
}
