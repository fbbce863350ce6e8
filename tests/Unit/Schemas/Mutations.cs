namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>Damages payloads as a wrong producer or a wrong schema id would.</summary>
internal static class Mutations
{
    /// <summary>Changes, inserts or removes some bytes, or cuts off the end.</summary>
    public static byte[] Of(byte[] bytes, Random random)
    {
        List<byte> copy = [.. bytes];
        do
        {
            int at = random.Next(copy.Count + 1);
            byte value = (byte)random.Next(random.Next(2) == 0 ? 20 : 256);
            switch (at == copy.Count ? 0 : random.Next(8))
            {
                case 0:
                    copy.Insert(at, value);
                    break;
                case 1:
                    copy.RemoveAt(at);
                    break;
                case 2:
                    copy.RemoveRange(at, copy.Count - at);
                    break;
                default:
                    copy[at] = value;
                    break;
            }
        }
        while (random.Next(3) == 0);
        return [.. copy];
    }
}
