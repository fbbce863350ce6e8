using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Tests.Unit.Architecture;

namespace KRaftSharp.Tests.Unit.Protocol.Security;

/// <summary>The stores were made by keytool, by Java's KeyStore and by openssl.</summary>
public sealed class KeyStoresTests
{
    [Theory]
    [InlineData("jks")]
    [InlineData("jceks")]
    [InlineData("p12")]
    [InlineData("pem")]
    public void Read_EachFormat_GivesTheKeyAndJavasName(string format)
    {
        Require.Keys();
        X509Certificate2 own = KeyStores.ReadKeys(Store($"server.{format}"), "changeit", "keypw12")[0].Certificate;
        Assert.True(own.HasPrivateKey);
        Assert.Equal(own.RawData, Assert.Single(KeyStores.ReadTrust(Store($"trust.{format}"), "changeit")).RawData);
        Assert.Equal(
            @"CN=localhost,OU=Dev\, Ops,ST=Hessen,1.2.840.113549.1.9.1=#16066140622e6465,C=DE",
            DistinguishedNames.Format(own.SubjectName));
    }

    [Theory]
    [InlineData("server.jks", "guess", "keypw12", "store password")]
    [InlineData("server.jks", "changeit", null, "ssl.key.password")]
    [InlineData("server.jceks", "changeit", null, "ssl.key.password")]
    [InlineData("server.p12", "guess", null, "password")]
    [InlineData("server.pem", null, null, "ssl.key.password")]
    [InlineData("trust.jks", "changeit", null, "no private key")]
    [InlineData("trust.p12", "changeit", null, "no private key")]
    [InlineData("two-keys.p12", "changeit", null, "ssl.key.password is wrong")]
    [InlineData("old-aes256.pem", null, null, "ssl.key.password is not set")]
    [InlineData("old-aes256.pem", null, "guess", "(ssl.key.password) is wrong")]
    [InlineData("old-camellia128.pem", null, "keypw12", "CAMELLIA-128-CBC; convert it with openssl")]
    [InlineData("scrypt.pem", null, "keypw12", "scrypt; convert it with openssl")]
    [InlineData("ed25519.pem", null, null, "is Ed25519, which .NET cannot use")]
    [InlineData("ed25519.p12", "changeit", null, "is Ed25519, which .NET cannot use")]
    [InlineData("rsa-pss.pem", null, null, "is RSA-PSS, which .NET cannot use")]
    public void ReadKeys_WrongInput_NamesTheCause(string file, string? password, string? key, string cause)
    {
        Require.All(file.EndsWith(".p12", StringComparison.Ordinal) ? Require.MissingKeys : null);
        Assert.Contains(cause, Assert.Throws<SecurityConfigException>(
            () => KeyStores.ReadKeys(Store(file), password, key)).Message);
    }

    [Theory]
    [InlineData("old-aes128.pem", 1)]
    [InlineData("old-aes256.pem", 1)]
    [InlineData("old-des3.pem", 1)]
    [InlineData("slow.p12", 1)]
    [InlineData("two-keys.p12", 2)]
    [InlineData("two-keys.jks", 2)]
    [Trait("Category", "Slow")]
    public void ReadKeys_FormThatJavaOrOpenSslReads_GivesEachKey(string file, int count) => Assert.Equal(
        count, KeyStores.ReadKeys(Store(file), "changeit", "keypw12").Count(key => key.Certificate.HasPrivateKey));

    [Fact]
    public void ReadTrust_StoreWhoseKeysHaveAnotherPassword_GivesItsCertificates()
    {
        Require.Keys();
        Assert.NotEmpty(KeyStores.ReadTrust(Store("two-keys.p12"), "changeit"));
    }

    [Fact]
    public void ReadKeys_FuzzedOlderEncryption_FailsCleanly() => Assert.All(
        Mutants.Of(Store("old-aes128.pem"), 1000),
        store => Mutants.ThrowsOnly<SecurityConfigException>(() => KeyStores.ReadKeys(store, null, "keypw12")));

    [Fact]
    public void EncryptedKeys_Fuzzed_FailsCleanly() => Assert.All(
        Mutants.Of(Store("two-keys.p12"), 3000),
        store => Mutants.ThrowsOnly<AsnContentException>(() => Pkcs12Store.EncryptedKeys(store)));

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("\r\n")]
    [InlineData("\\n")]
    public void ReadKeys_PemWithOtherLineEnds_IsRead(string end)
    {
        Require.Keys();
        foreach (string file in (string[])["server.pem", "old-des3.pem"])
        {
            byte[] store = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(Store(file)).Replace("\n", end));
            Assert.True(KeyStores.ReadKeys(store, null, "keypw12")[0].Certificate.HasPrivateKey);
        }
    }

    [Theory]
    [InlineData("server.jks", 600)]
    [InlineData("server.jceks", 100)]
    [Trait("Category", "Slow")]
    public void ReadKeys_FuzzedWithValidDigest_FailsCleanly(string file, int count)
    {
        byte[] prefix = [.. Encoding.BigEndianUnicode.GetBytes("changeit"), .. "Mighty Aphrodite"u8];
        foreach (byte[] body in Mutants.Of(Store(file)[..^20], count))
        {
            byte[] store = [.. body, .. CryptographicOperations.HashData(HashAlgorithmName.SHA1, [.. prefix, .. body])];
            Mutants.ThrowsOnly<SecurityConfigException>(() => KeyStores.ReadKeys(store, "changeit", "keypw12"));
        }
    }

    [Theory]
    [InlineData("trust.jks")]
    [InlineData("trust.pem")]
    public void ReadTrust_Fuzzed_FailsCleanly(string file) => Assert.All(
        Mutants.Of(Store(file), 500),
        store => Mutants.ThrowsOnly<SecurityConfigException>(() => KeyStores.ReadTrust(store, null)));

    [Fact]
    public void FormatName_Fuzzed_FailsCleanly() => Assert.All(
        Mutants.Of(KeyStores.ReadTrust(Store("trust.jks"), null)[0].SubjectName.RawData, 2000),
        name => Mutants.ThrowsOnly<CryptographicException>(() => DistinguishedNames.Format(new(name))));

    [Fact]
    public void FormatName_ValueThatImitatesOtherParts_IsEscaped()
    {
        X500DistinguishedNameBuilder name = new();
        name.AddCommonName(" a,OU=b+c\\ ");
        Assert.Equal(@"CN=\ a\,OU\=b\+c\\\ ", DistinguishedNames.Format(name.Build()));
    }

    internal static string PathOf(string name) =>
        Path.Combine(SourceTree.Root, "tests/Unit/Protocol/Security/Stores", name);

    private static byte[] Store(string name) => File.ReadAllBytes(PathOf(name));
}
