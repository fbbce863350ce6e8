using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Tests.Unit.Platforms;

public sealed class KerberosIdentityTests
{
    private readonly KerberosIdentity _identity = new();

    [Fact]
    public void SecondClient_WithAnotherIdentity_IsRefused()
    {
        _identity.ClaimKeyTab("a.keytab", "alice");
        _identity.Keep();

        _identity.ClaimKeyTab("copy.keytab", "alice");
        Assert.Matches("as alice, .* be bob", Assert.Throws<SecurityConfigException>(
            () => _identity.ClaimKeyTab("a.keytab", "bob")).Message);
        Assert.Throws<SecurityConfigException>(() => _identity.ClaimKeyTab("b.keytab", null));
        Assert.Throws<SecurityConfigException>(() => _identity.ClaimTicketCache("cache"));
    }

    [Fact]
    public void KeyTab_AfterALoginWithTheUsersTicket_IsRefused()
    {
        _identity.Keep();

        Assert.Throws<SecurityConfigException>(() => _identity.ClaimKeyTab("a.keytab", "alice"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void MissingLibrary_NamesAPackageOnlyOnLinux(bool isLinux) => Assert.Equal(
        isLinux, Kerberos.DescribeMissingLibrary(isLinux).Contains("install", StringComparison.Ordinal));
}
