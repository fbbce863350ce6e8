using System.Text;

namespace KRaftSharp.Tests.Unit.Protocol.Security;

/// <summary>Seeded variations of a valid input, for fuzzing parsers.</summary>
internal static class Mutants
{
    public static IEnumerable<string> Of(string valid, int count) =>
        Of(Encoding.UTF8.GetBytes(valid), count).Select(bytes => Encoding.UTF8.GetString(bytes));

    public static IEnumerable<byte[]> Of(byte[] valid, int count)
    {
        Random random = new(count);
        for (int i = 0; i < count; i++)
        {
            byte[] bytes = valid;
            for (int edits = random.Next(1, 4); edits > 0 && bytes.Length > 0; edits--)
            {
                int at = random.Next(bytes.Length);
                bytes = random.Next(8) switch
                {
                    0 => bytes[..at],
                    1 => [.. bytes[..at], .. bytes[random.Next(bytes.Length)..]],
                    2 => [.. bytes[..at], 0x7F, 0xFF, 0xFF, 0xFF, .. bytes[at..]],
                    3 or 4 => [.. bytes[..at], (byte)random.Next(256), .. bytes[(at + 1)..]],
                    _ => [.. bytes[..at], valid[random.Next(valid.Length)], .. bytes[(at + 1)..]],
                };
            }

            if (!bytes.SequenceEqual(valid))
            {
                yield return bytes;
            }
        }
    }

    public static void ThrowsOnly<T>(Action parse)
    {
        Exception? error = Record.Exception(parse);
        LazyAssert.True(error is null or T, () => $"{error}");
    }
}
