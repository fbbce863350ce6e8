using KRaftSharp.Broker.Security.Principals;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Tests.Unit.Protocol.Security;

namespace KRaftSharp.Tests.Unit.Broker.Security.Principals;

public sealed class NameRulesTests
{
    private const string ForCertificates = @"RULE:^CN=(.*?),OU=A$/$1/L, RULE:CN=(\w+),O=(a\/b)/$21\@$1/U,";
    private const string ForKerberos = @"RULE:[2:$1@$0](.*@OTHER)s/@.*///L,RULE:[1:$1](x.*)s/x/y/g, DEFAULT";

    [Theory]
    [InlineData("CN=Dora,OU=A", "dora")]
    [InlineData("CN=x,O=a/b", "A/B1@X")]
    [InlineData("CN=x,O=a/b,C=DE", null)]
    [InlineData("CN=admin,OU=A\n", null)]
    public void Certificates_Name_MustMatchWhole(string name, string? user) =>
        Assert.Equal(user, NameRules.ForCertificates(ForCertificates).Map(name));

    [Theory]
    [InlineData(@"RULE:^CN=([a-zA-Z0-9\.\-\_]+),.*$/$1/", "CN=svc_a-1,OU=Dev", "svc_a-1")]
    [InlineData(@"RULE:^CN=(\Qsvc_\E[^,]*+),OU=\p{Alnum}+$/$1/", "CN=svc_a-1,OU=Dev", "svc_a-1")]
    [InlineData(@"RULE:^CN=(\w+).*/$1/", "CN=Jörg", "J")]
    [InlineData("RULE:^CN=(?<user>.*),OU=(.*)$/$1.$2.${user}/", "CN=a,OU=b", "a.b.a")]
    [InlineData("RULE:^CN=(.*)$/$1/U", "CN=Groß", "GROSS")]
    public void Certificates_RuleInJavasSyntax_GivesJavasPrincipal(string rule, string name, string user) =>
        Assert.Equal(user, NameRules.ForCertificates(rule).Map(name));

    [Theory]
    [InlineData("kafka/host@HOME", "kafka")]
    [InlineData("App/host@OTHER", "app")]
    [InlineData("xax@ANY", "yay")]
    [InlineData("alice@OTHER", null)]
    [InlineData("alice", null)]
    public void Kerberos_Principal_TakesTheFirstRuleThatMatches(string name, string? user) =>
        Assert.Equal(user, NameRules.ForKerberos(ForKerberos, "HOME").Map(name));

    [Fact]
    public void Rules_Fuzzed_FailCleanly()
    {
        Assert.All(Mutants.Of(ForCertificates, 1000), text =>
            Mutants.ThrowsOnly<SecurityConfigException>(() => NameRules.ForCertificates(text).Map("CN=x,O=a/b")));
        Assert.All(Mutants.Of(ForKerberos, 1000), text =>
            Mutants.ThrowsOnly<SecurityConfigException>(() => NameRules.ForKerberos(text, "H").Map("a/b@OTHER")));
    }
}
