using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Tests.Unit.Protocol.Security;

public sealed class NameMismatchTests
{
    // The name "bar", a name with an umlaut, and an address of five bytes.
    [Theory]
    [InlineData("30058203626172", "is for bar, not for kafka")]
    [InlineData("3006820462C3BC72", "has a malformed list of names, and is not for kafka")]
    [InlineData("300787050102030405", "has a malformed list of names, and is not for kafka")]
    public void Mismatch_WithAnyNames_IsDescribed(string names, string text)
    {
        Require.Keys();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=node", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509Extension("2.5.29.17", Convert.FromHexString(names), false));
        using X509Certificate2 certificate =
            request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));

        Assert.Equal(text, HostNames.DescribeMismatch("kafka", certificate));
    }
}
