using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using static KRaftSharp.Client.Admin.AclResourceType;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class AclRequestTests
{
    private static readonly AclBinding Plain = new(Topic, "orders", "User:shop", AclOperation.Describe);

    [Theory]
    [InlineData(true, false, "Topic", "Topic Write,Topic Describe,Topic Create")]
    [InlineData(false, true, "Topic Group", "Topic Read,Topic Describe,Group Read")]
    [InlineData(true, true, "Topic Group TransactionalId",
        "Topic Write,Topic Describe,Topic Create,Topic Read,Group Read,TransactionalId Write,TransactionalId Describe")]
    public void Roles_GiveTheAclsOfKafkasTool(bool isProducer, bool isConsumer, string types, string expected) =>
        Assert.Equal(expected, string.Join(',', Request(isProducer, isConsumer, types).ToBindings()
            .Select(acl => $"{acl.ResourceType} {acl.Operation}")));

    [Fact]
    public void Roles_PartThatDoesNotFit_IsRejected() => Assert.All(
        [
            Request(true, false, "TransactionalId"), Request(false, true, "Topic"), Request(true, false, "Topic Group"),
            Request(false, true, "Topic Group Cluster"), Request(false, false, "Topic"),
            Request(true, false, "Topic") with { Permission = AclPermission.Deny },
            Request(true, false, "Topic") with { Operations = [AclOperation.Read] },
        ],
        request => Assert.Throws<ArgumentException>(request.ToBindings));

    [Theory]
    [InlineData(Topic, "pay*", false, true)]
    [InlineData(Topic, "pay*", true, true)]
    [InlineData(Topic, "*", true, true)]
    [InlineData(Topic, "a,b", false, true)]
    [InlineData(Topic, ".", false, true)]
    [InlineData(Group, "pay.*", false, true)]
    [InlineData(Group, "pay ", false, true)]
    [InlineData(User, "bob", false, true)]
    [InlineData(Topic, "*", false, false)]
    [InlineData(Topic, ".", true, false)]
    [InlineData(Topic, "pay", true, false)]
    [InlineData(Group, "a b,c", false, false)]
    [InlineData(User, "User:bob", false, false)]
    [InlineData(User, "Us", true, false)]
    public void Warnings_Resource(AclResourceType type, string name, bool isPrefix, bool warns) => AssertWarns(
        warns, name, new(type, name, "User:shop", AclOperation.All)
        {
            PatternType = isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal,
        });

    [Theory]
    [InlineData("user:x", true)]
    [InlineData("Group:ops", true)]
    [InlineData("User", true)]
    [InlineData("User:", true)]
    [InlineData("User: x", true)]
    [InlineData("User:app-*", true)]
    [InlineData("User:CN=x, OU=Dev", true)]
    [InlineData("User:*", false)]
    [InlineData("User:a:b c", false)]
    [InlineData(@"User:CN=Doe\, J=x,OU=Dev Ops", false)]
    public void Warnings_Principal(string principal, bool warns) =>
        AssertWarns(warns, principal, Plain with { Principal = principal });

    [Theory]
    [InlineData("localhost", true)]
    [InlineData("10.0.*", true)]
    [InlineData("10.0.0.1:9092", true)]
    [InlineData("0.0.0.0", true)]
    [InlineData("10.0.0.0/8", false)]
    [InlineData("::1", false)]
    public void Warnings_Host(string host, bool warns) => AssertWarns(warns, host, Plain with { Host = host });

    [Theory]
    [InlineData(Group, AclOperation.Write, true)]
    [InlineData(Cluster, AclOperation.Read, true)]
    [InlineData(Cluster, AclOperation.Delete, false)]
    public void Warnings_Operation(AclResourceType type, AclOperation operation, bool warns) =>
        AssertWarns(warns, $"{operation}", Plain with { ResourceType = type, Operation = operation });

    private static void AssertWarns(bool warns, string subject, AclBinding acl)
    {
        string[] warnings = AclWarnings.Of(acl, acl);
        Assert.Equal(warns ? 1 : 0, warnings.Length);
        Assert.All(warnings, warning => Assert.Contains(subject, warning, StringComparison.Ordinal));
    }

    private static AclRequest Request(bool isProducer, bool isConsumer, string types) => new(
        ["User:shop"], [.. types.Split(' ').Select(type => (Enum.Parse<AclResourceType>(type), "x"))], [],
        new ClientRoles(isProducer, isConsumer));
}
