using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class SchemaFilesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("a.json", "{'schema':'S'}", null, "Avro")]
    [InlineData("saved", "{'schema':'S'}", "protobuf", "Protobuf")]
    [InlineData("a.json", "{'subject':'s','id':3,'schemaType':'JSON','schema':'S','ruleSet':null}", null, "Json")]
    [InlineData("a.json", "{'format':'json-schema','references':['n=s@2'],'schema':'S'}", null, "Json n=s@2")]
    [InlineData(
        "a.json", "{'schemaType':'PROTOBUF','references':[{'name':'n','subject':'s','version':2}],'schema':'S'}", null,
        "Protobuf n=s@2")]
    public void Read_SavedSchema_IsTakenOutOfItsWrapper(string name, string text, string? format, string expected)
    {
        SchemaDefinition schema = Read(name, text, format);

        Assert.Equal("S", schema.Text);
        Assert.Equal(
            expected,
            schema.Type + string.Concat(schema.References.Select(one => $" {one.Name}={one.Subject}@{one.Version}")));
    }

    [Theory]
    [InlineData("{'schema':'S','ruleSet':{'domainRules':[]},'metadata':{'tags':{}}}")]
    [InlineData(@"{'schema':'S','rule_set':'{\'domainRules\':[]}','metadata':'{\'tags\':{}}'}")]
    public void Read_SavedSchema_KeepsItsRulesAndMetadata(string text)
    {
        SchemaDefinition schema = Read("a.json", text, null);

        Assert.Equal("""{"domainRules":[]}""", schema.RuleSetText);
        Assert.Equal("""{"tags":{}}""", schema.MetadataText);
    }

    [Fact]
    public void Read_ReferenceOnTheCommandLine_ReplacesTheSavedOne() => Assert.Equal(
        [new("a", "new", -1), new("b", "old", 1)],
        Read("a.json", "{'schema':'S','references':['a=old@1','b=old@1']}", null, "a=new").References);

    [Theory]
    [InlineData("{}")]
    [InlineData("true")]
    [InlineData("{'title':'Anything','minimum':3}")]
    [InlineData("{'type':'object','schema':'of orders'}")]
    [InlineData("{'properties':{'id':{}},'owner':'shop'}")]
    [InlineData("{'required':['id'],'owner':'shop'}")]
    [InlineData("{'$schema':'x','id':7}")]
    [InlineData("{ no JSON")]
    public void Read_JsonSchema_StaysAsItIs(string text) =>
        Assert.Equal(text.Replace('\'', '"'), Read("a.json", text, null).Text);

    [Theory]
    [InlineData("a.json", "{'id':7,'name':'tea'}", null, "looks like data")]
    [InlineData("a.json", "{'type':'order','title':'Tea','items':[{'sku':'a'}]}", "json-schema", "looks like data")]
    [InlineData("a.json", "{'properties':{'colour':'red'}}", null, "looks like data")]
    [InlineData("a.json", "{'type':'record','name':'R','fields':[]}", null, "use --format avro")]
    [InlineData("a.avsc", "{'type':'object'}", null, "use --format json-schema")]
    [InlineData("a.json", "{'schemaType':'PROTOBUF','schema':'S'}", "avro", "needs --format protobuf")]
    [InlineData("a.json", "{'schemaType':'XML','schema':'S'}", null, "unknown schema type")]
    [InlineData("a.json", "{'schema':'S','rule_set':'cut'}", null, "no JSON object")]
    [InlineData("a.json", "{'schema':'S','references':[{}]}", null, "a reference without")]
    public void Read_FileWithSomethingElse_IsRefused(string name, string text, string? format, string cause) =>
        Assert.Contains(cause, Assert.Throws<ArgumentException>(() => Read(name, text, format)).Message);

    private SchemaDefinition Read(string name, string text, string? format, params string[] references)
    {
        string path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text.Replace('\'', '"'));
        return SchemaFiles.Read(path, SchemaFiles.TypeOf(format), references);
    }
}
