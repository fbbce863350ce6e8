using System.Buffers.Binary;
using KRaftSharp.Log.Cleaning;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>The hash of record keys in the cleaner.</summary>
public sealed class SipHashTests
{
    /// <summary>The results of `openssl mac SIPHASH`. Secret and input are the bytes 0, 1, 2 and so on.</summary>
    [Theory]
    [InlineData(0, "A3817F04BA25A8E66DF67214C7550293")]
    [InlineData(1, "DA87C1D86B99AF44347659119B22FC45")]
    [InlineData(7, "A1F1EBBED8DBC153C0B84AA61FF08239")]
    [InlineData(8, "3B62A9BA6258F5610F83E264F31497B4")]
    [InlineData(15, "5493E99933B0A8117E08EC0F97CFC3D9")]
    [InlineData(16, "6EE2A4CA67B054BBFD3315BF85230577")]
    [InlineData(63, "5150D1772F50834A503E069A973FBD7C")]
    public void Hash_OfAnyLength_IsThatOfOpenSsl(int length, string expected)
    {
        byte[] bytes = [.. Enumerable.Range(0, 64).Select(static i => (byte)i)];

        Assert.Equal(
            BinaryPrimitives.ReadUInt128LittleEndian(Convert.FromHexString(expected)),
            SipHash.Of(bytes.AsSpan(0, length), BinaryPrimitives.ReadUInt128LittleEndian(bytes)));
    }
}
