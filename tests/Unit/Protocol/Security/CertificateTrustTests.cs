using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Protocol.Security;
using static KRaftSharp.Tests.Unit.Protocol.Security.TestCertificate;

namespace KRaftSharp.Tests.Unit.Protocol.Security;

public sealed class CertificateTrustTests
{
    private readonly X509Certificate2 _root = Authority("CN=Root");

    // With this anchor, the system rejects every chain, so that the search for paths decides.
    private readonly X509Certificate2 _expiredRoot =
        new TestCertificate("CN=Old") { IsAuthority = true, HasExpired = true }.Create();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public void Check_TwoAuthoritiesOfOneName_AcceptsBothAndNoThird(bool hasRsaKey)
    {
        TestCertificate root = new("CN=Root") { IsAuthority = true, HasRsaKey = hasRsaKey };
        (X509Certificate2 old, X509Certificate2 fresh, X509Certificate2 third) =
            (root.Create(), root.Create(), root.Create());

        Assert.Null(Check([Leaf("CN=a", old)], old, fresh));
        Assert.Null(Check([Leaf("CN=a", fresh)], old, fresh));
        Assert.Contains("the truststore has CN=Root, but", Check([Leaf("CN=a", third), third], old, fresh));
    }

    [Fact]
    public void Check_SubjectOfItsAuthority_NeedsItsSignature()
    {
        Assert.Null(Check([Leaf("CN=Root", _root)], _root));
        Assert.NotNull(Check([Leaf("CN=Root")], _root));
    }

    [Fact]
    public void Check_ExpiredAtOrAboveTheAnchor_IsAccepted()
    {
        X509Certificate2 middle = Authority("CN=Middle", _expiredRoot);
        X509Certificate2 alone = new TestCertificate("CN=a") { HasExpired = true }.Create();

        Assert.Null(Check([Leaf("CN=a", middle), middle, _expiredRoot], middle));
        Assert.Null(Check([Leaf("CN=a", middle), middle], _expiredRoot));
        Assert.Null(Check([alone], alone));
    }

    [Fact]
    public void Check_ExpiredBelowTheAnchor_NamesThatCertificate()
    {
        TestCertificate expired = new("CN=Late", _root) { IsAuthority = true, HasExpired = true };
        X509Certificate2 middle = expired.Create();

        Assert.Contains("CN=Late has expired", Check([Leaf("CN=a", middle), middle], _root));
        Assert.Contains("CN=Late has expired", Check([(expired with { IsAuthority = false }).Create()], _root));
    }

    [Theory]
    [InlineData("2.5.29.37.0", null)]
    [InlineData(CertificateUsage.Client, null)]
    [InlineData(CertificateUsage.Server, "the certificate of CN=a lacks the usage clientAuth; replace it")]
    public void Check_ExtendedUsage_CountsOnlyAtTheEnd(string usage, string? error)
    {
        X509Certificate2 middle =
            new TestCertificate("CN=Middle", _root) { IsAuthority = true, Usage = CertificateUsage.Server }.Create();
        Assert.Equal(error, Check([new TestCertificate("CN=a", middle) { Usage = usage }.Create(), middle], _root));
    }

    [Theory]
    [InlineData(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, null)]
    [InlineData(X509KeyUsageFlags.KeyEncipherment,
        "the certificate of CN=a lacks the usage digitalSignature; replace it")]
    public void Check_KeyUsageOfAClient_MustAllowSignatures(X509KeyUsageFlags usages, string? error)
    {
        TestCertificate client = new("CN=a", _root) { Extension = new X509KeyUsageExtension(usages, critical: false) };
        Assert.Equal(error, Check([client.Create()], _root));
    }

    [Fact]
    public void Check_SignedByAUser_IsRejected()
    {
        X509Certificate2 user = Leaf("CN=user", _expiredRoot);
        X509Certificate2 twin = Leaf("CN=Old", _expiredRoot);
        X509Certificate2 noSigning = new TestCertificate("CN=Middle", _expiredRoot)
        {
            IsAuthority = true,
            Extension = new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true),
        }.Create();

        Assert.All([user, twin, noSigning], signer =>
        {
            Assert.Contains("is not a CA", Check([Leaf("CN=admin", signer), signer], _expiredRoot));
            Assert.Contains("is not a CA", Check([Leaf("CN=admin", signer), signer], signer));
        });
    }

    [Fact]
    public void Check_LimitsOfAnAuthority_AreKept()
    {
        TestCertificate middle = new("CN=Middle", _expiredRoot) { IsAuthority = true };
        X509Certificate2 last = (middle with { PathLength = 0 }).Create();
        X509Certificate2 below = Authority("CN=Below", last);
        byte[] onlyOk = Convert.FromHexString("3008A006300482026F6B"); // permits the DNS name "ok"
        X509Certificate2 named = (middle with { Extension = new("2.5.29.30", onlyOk, critical: false) }).Create();
        TestCertificate odd = new("CN=a", _expiredRoot) { Extension = new("1.2.3", [5, 0], critical: true) };

        Assert.Null(Check([Leaf("CN=a", last), last], _expiredRoot));
        Assert.Contains("path length of CN=Middle", Check([Leaf("CN=a", below), below, last], _expiredRoot));
        Assert.Contains("path length of CN=Middle", Check([Leaf("CN=a", below), below], last));
        Assert.Contains("CN=Middle has name", Check(
            [new TestCertificate("CN=a", named) { Host = "other" }.Create(), named], _expiredRoot));
        Assert.Contains("critical extension 1.2.3", Check([odd.Create()], _expiredRoot));
    }

    [Fact]
    public void Check_FuzzedCertificate_IsRejectedUnlessItsSignedPartIsIntact()
    {
        byte[] valid = Leaf("CN=a", _expiredRoot).RawData;
        int signedLength = valid.AsSpan().LastIndexOf(Convert.FromHexString("300A06082A8648CE3D040302"));
        foreach (byte[] bytes in Mutants.Of(valid, 1500))
        {
            X509Certificate2? changed = null;
            Mutants.ThrowsOnly<CryptographicException>(() => changed = X509CertificateLoader.LoadCertificate(bytes));
            Assert.True(changed is null || CertificatePaths.Check(changed, [], [_expiredRoot]) is not null
                || bytes.AsSpan(4, signedLength - 4).SequenceEqual(valid.AsSpan(4, signedLength - 4)));
        }
    }

    [Theory]
    [InlineData("*.kafka-headless", "kafka-0.kafka-headless", true)]
    [InlineData("b*.kafka.test", "B1.kafka.test", true)]
    [InlineData("b*.kafka.test", "c1.kafka.test", false)]
    [InlineData("*.kafka.test", "a.b.kafka.test", false)]
    [InlineData("*.kafka.test", "kafka.test", false)]
    [InlineData("*", "kafka", false)]
    [InlineData("kafka.*", "kafka.test", false)]
    [InlineData("*.0.0.1", "127.0.0.1", false)]
    [InlineData("other", "common", false)]
    [InlineData(null, "common", true)]
    public void MatchHost_NameThatTheSystemRejects_FollowsJavaOnlyWithATrustStore(string? name, string host, bool ok)
    {
        const SslPolicyErrors Mismatch = SslPolicyErrors.RemoteCertificateNameMismatch;
        X509Certificate2 certificate = new TestCertificate("CN=common") { Host = name }.Create();

        Assert.Equal(ok, HostNames.Match(host, certificate, Mismatch, [_root]));
        Assert.False(HostNames.Match(host, certificate, Mismatch, null));
    }

    private static string? Check(X509Certificate2[] sent, params X509Certificate2[] trusted)
    {
        X509Certificate2Collection intermediates = [.. sent[1..]];
        return CertificateTrust.Check(sent[0], intermediates, [.. trusted], CertificateUsage.Client);
    }
}
