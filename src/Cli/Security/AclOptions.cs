using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Security;

/// <summary>The command-line options that select ACLs.</summary>
internal sealed class AclOptions
{
    private const string Everyone = "User:*";

    private readonly Option<string[]> _topics = new("--topic") { Description = "A topic, * for all; repeatable" };

    private readonly Option<string[]> _groups = new("--group") { Description = "A group, * for all; repeatable" };

    private readonly Option<string[]> _transactions = new("--transactional-id")
    {
        Description = "A transactional id, * for all; repeatable",
    };

    private readonly Option<string[]> _tokens = new("--delegation-token") { Description = "A token's id; repeatable" };

    private readonly Option<string[]> _users = new("--user-principal")
    {
        Description = "The owner of delegation tokens, such as User:alice; repeatable",
    };

    private readonly Option<bool> _cluster = new("--cluster") { Description = "The cluster resource" };

    private readonly Option<bool> _prefixed = new("--prefixed") { Description = "Treat resource names as prefixes" };

    private readonly Option<string[]> _principals = new("--principal")
    {
        Description = $"A principal such as User:alice, or {Everyone} for all users; repeatable",
    };

    private readonly Option<AclOperation[]> _operations = new("--operation")
    {
        Description = "read, write, create, delete, alter, describe, all, ...; repeatable",
        CustomParser = ParseOperations,
    };

    private readonly Option<bool> _producer = new("--producer")
    {
        Description = "Instead of --operation: write, describe, create on topics; write, describe on transactional ids",
    };

    private readonly Option<bool> _consumer = new("--consumer")
    {
        Description = "Instead of --operation: read, describe on topics; read on groups",
    };

    private readonly Option<string[]> _hosts = new("--host") { Description = "A client's address; repeatable" };

    private readonly Option<bool> _deny = new("--deny") { Description = "Use the deny permission instead of allow" };

    public static string OperationNames => string.Join(
        ", ", Enum.GetValues<AclOperation>().Where(one => one >= AclOperation.All).Select(one => ToKebabCase(one)));

    public static string ToKebabCase(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    private Option[] All =>
    [
        _topics, _groups, _transactions, _tokens, _users, _cluster, _prefixed, _principals, _operations,
        _producer, _consumer, _hosts, _deny,
    ];

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <summary>Returns a binding for each combination of the given values.</summary>
    public AclBinding[] Bindings(ToolContext context) => new AclRequest(
        context.Value(_principals) ?? [], Resources(context), context.Value(_operations) ?? [], Roles(context))
    {
        Hosts = context.Value(_hosts) ?? [],
        PatternType = context.Value(_prefixed) ? AclPatternType.Prefixed : AclPatternType.Literal,
        Permission = context.Value(_deny) ? AclPermission.Deny : AclPermission.Allow,
    }.ToBindings();

    /// <summary>Returns a filter for each combination of the given values. An omitted option matches
    /// anything. A role selects exactly the ACLs that it would add.</summary>
    public AclFilter[] Filters(ToolContext context)
    {
        if (!Roles(context).IsEmpty)
        {
            return [.. Bindings(context).Select(AclFilter.Of)];
        }

        (AclResourceType Type, string? Name)[] resources =
            [.. Resources(context).Select(one => (one.Type, (string?)one.Name))];
        (AclResourceType Type, string? Name)[] any = [(AclResourceType.Any, null)];
        return [.. from resource in resources.Length > 0 ? resources : any
                   from principal in OrAny(context.Value(_principals))
                   from operation in context.Value(_operations) is { Length: > 0 } some ? some : [AclOperation.Any]
                   from host in OrAny(context.Value(_hosts))
                   select new AclFilter
                   {
                       ResourceType = resource.Type,
                       ResourceName = resource.Name,
                       PatternType = context.Value(_prefixed) ? AclPatternType.Prefixed : AclPatternType.Any,
                       Principal = principal,
                       Host = host,
                       Operation = operation,
                       Permission = context.Value(_deny) ? AclPermission.Deny : AclPermission.Any,
                   }];
    }

    /// <summary>Reads the spellings of this tool (describe-configs), of kafka-acls and of the audit log.</summary>
    public static AclOperation? OperationOf(string name) =>
        Enum.TryParse(string.Concat(name.Split('-', '_')), ignoreCase: true, out AclOperation operation)
        && Enum.IsDefined(operation) ? operation : null;

    private static AclOperation[] ParseOperations(ArgumentResult result)
    {
        List<AclOperation> operations = [];
        foreach (string name in result.Tokens.SelectMany(token => token.Value.Split(',')))
        {
            if (OperationOf(name) is { } operation)
            {
                operations.Add(operation);
            }
            else
            {
                result.AddError($"--operation must be one of {OperationNames}, not '{name}'");
            }
        }

        return [.. operations];
    }

    private static IEnumerable<string?> OrAny(string?[]? given) => given is { Length: > 0 } ? given : [null];

    private ClientRoles Roles(ToolContext context) => new(context.Value(_producer), context.Value(_consumer));

    private (AclResourceType Type, string Name)[] Resources(ToolContext context) =>
    [
        .. Named(context, AclResourceType.Topic, _topics), .. Named(context, AclResourceType.Group, _groups),
        .. Named(context, AclResourceType.TransactionalId, _transactions),
        .. Named(context, AclResourceType.DelegationToken, _tokens), .. Named(context, AclResourceType.User, _users),
        .. context.Value(_cluster) ? [(AclResourceType.Cluster, AclBinding.ClusterName)]
            : Array.Empty<(AclResourceType, string)>(),
    ];

    private static IEnumerable<(AclResourceType, string)> Named(
        ToolContext context, AclResourceType type, Option<string[]> option) =>
        (context.Value(option) ?? []).Select(name => (type, name));
}
