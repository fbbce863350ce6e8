using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Peers;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>Paths and peer addresses of the admin endpoint.</summary>
public sealed class AdminAddressTests
{
    [Fact]
    public void Normalize_GeneratedNamesAndGarbage_KeepsNamesAndIsStable()
    {
        string[] parts = ["/", "%", "%2F", "%25", "%3A", "%FF", ".", ":", "?", "#", "+", " ", "\\", "ü", "😀", "2"];
        Prng random = new(1);
        for (int i = 0; i < 5000; i++)
        {
            string name = string.Concat(
                Enumerable.Range(0, 1 + (i % 6)).Select(_ => parts[random.NextBits() % (ulong)parts.Length]));
            string path = AdminPath.Normalize($"{(i % 2 == 0 ? "" : "http://h:1")}/g/{AdminPath.Escape(name)}?a=/b");

            Assert.Equal(["", "g", name], path.Split('/').Select(segment => Uri.UnescapeDataString(segment)));
            Assert.Equal(AdminPath.Normalize(name), AdminPath.Normalize(AdminPath.Normalize(name)));
        }
    }

    [Theory]
    [InlineData("http://0.0.0.0:80", "b1", "http://b1:80")]
    [InlineData("https://:80", "b1", "https://b1:80")]
    [InlineData("http://[::]:80", "::1", "http://[::1]:80")]
    [InlineData("http://10.0.0.0:80", "b1", "http://10.0.0.0:80")]
    public void PeerAddress_AllInterfaces_BecomesTheBrokersHost(string listener, string host, string expected)
    {
        string address = PeerCalls.ReplaceWildcard(listener, host);

        Assert.Equal(expected, address);
    }
}
