using KRaftSharp.Log.Cleaning;
using KRaftSharp.Protocol;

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
        byte[] bytes = [.. Enumerable.Range(0, length).Select(static i => (byte)i)];
        byte[] hash = new byte[16];

        SipHash.Compute(bytes, new Uuid(High: 0x0f0e0d0c0b0a0908, Low: 0x0706050403020100), hash);
        Assert.Equal(expected, Convert.ToHexString(hash));
    }
}
