using System.Text;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Tests.Unit.Schemas;

public sealed class RuleSetsTests
{
    [Theory]
    [InlineData("'domainRules':[{'name':'r','type':'ENCRYPT'}]", true)]
    [InlineData("'domainRules':[{'name':'r','type':'CEL','kind':'CONDITION','mode':'WRITE'}]", true)]
    [InlineData("'encodingRules':[{'name':'r','type':'ENCRYPT_PAYLOAD','mode':'WRITEREAD'}]", true)]
    [InlineData("'domainRules':[{'name':'a','mode':'READ'},{'name':'r','disabled':false}],'enableAt':'SERVER'", true)]
    [InlineData("'domainRules':[{'name':'r','type':'ENCRYPT'}],'enableAt':'NONE'", false)]
    [InlineData("'domainRules':[{'name':'r','type':'ENCRYPT','disabled':true}]", false)]
    [InlineData("'domainRules':[{'name':'r','type':'CEL','mode':'READ'}]", false)]
    [InlineData("'migrationRules':[{'name':'r','type':'JSONATA','mode':'UPGRADE'}]", false)]
    [InlineData("", false)]
    public void RefusalToWrite_AnyRuleSet_CountsOnlyTheActiveRulesOfWriters(string fields, bool refuses)
    {
        byte[] json = Encoding.UTF8.GetBytes($"{{{fields}}}".Replace('\'', '"'));

        string? refusal = RuleSets.RefusalToWrite((JsonMap?)JsonText.Parse(json));

        Assert.Equal(refuses, refusal is not null);
    }
}
