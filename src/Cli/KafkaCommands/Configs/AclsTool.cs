using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-acls</c>.</summary>
internal sealed class AclsTool : KafkaCommand
{
    public override string Syntax => $"""
        This tool helps to manage acls on kafka.
        {ControllerSyntax}
        --list  List ACLs
        --add  Add ACLs
        --remove  Remove ACLs; without principals, all ACLs of the resources
        --force  Remove without confirmation
        --topic NAME  A topic, or * for all; repeatable
        --group ID  A group, or * for all; repeatable
        --cluster  The cluster
        --transactional-id ID  A transactional id, or * for all; repeatable
        --delegation-token ID  A delegation token, or * for all; repeatable
        --user-principal PRINCIPAL  A user as the resource of token operations; repeatable
        --resource-pattern-type TYPE  literal (default) or prefixed; as a filter also any or match
        --operation NAME  Read, Write, Describe, ... (default: All); repeatable
        --allow-principal PRINCIPAL  Allow a principal, such as User:alice; repeatable
        --deny-principal PRINCIPAL  Deny a principal; repeatable
        --allow-host ADDRESS  The address of --allow-principal (default: *); repeatable
        --deny-host ADDRESS  The address of --deny-principal (default: *); repeatable
        --principal [PRINCIPAL]  List only the ACLs of a principal; repeatable
        --producer  Write, Describe and Create on topics; Write and Describe on transactional ids
        --idempotent  With --producer: IdempotentWrite on the cluster
        --consumer  Read and Describe on topics; Read on groups
        """;

    protected override string ErrorPrefix => "Error while executing ACL command: ";

    public static string Principal(string text) => text.Contains(':')
        ? text.Trim()
        : throw new CommandException($"expected a string in format principalType:principalName but got {text}");

    protected override async Task RunAsync()
    {
        string action = CheckOptions();
        AclFilter[] resources = [.. ReadResources().Distinct()];
        if (action == "list")
        {
            await ListAsync(resources.Length == 0 ? [new AclFilter()] : resources);
            return;
        }

        Check(
            resources.Length > 0,
            "You must provide at least one resource: --topic <topic> or --cluster or --group <group> or "
            + "--delegation-token <Delegation Token ID>");
        // All resources are validated before the first change.
        foreach ((AclFilter resource, AclBinding[] acls) in resources.Where(one => OperationsOn(one.ResourceType).Any())
            .Select(one => (one, AclsOf(one))).ToList())
        {
            await (action == "add" ? AddAsync(resource, acls) : RemoveAsync(resource, acls));
        }
    }

    private static string Pattern(AclFilter one) =>
        $"ResourcePattern(resourceType={KafkaText.Constant(one.ResourceType)}, name={one.ResourceName}, "
        + $"patternType={KafkaText.Constant(one.PatternType)})";

    private static string Entry(AclBinding acl) => $"(principal={acl.Principal}, host={acl.Host}, "
        + $"operation={KafkaText.Constant(acl.Operation)}, permissionType={KafkaText.Constant(acl.Permission)})";

    private static string Entries(IEnumerable<AclBinding> acls) => acls.Select(acl => $"\t{Entry(acl)}").Joined("\n");

    private string CheckOptions()
    {
        Check(
            Args.Count("bootstrap-server", "bootstrap-controller") == 1,
            "Exactly one of --bootstrap-server or --bootstrap-controller must be specified");
        string action = Args.Action("list", "add", "remove");
        Args.Exclude("list", "producer", "consumer", "allow-host", "allow-principal", "deny-host", "deny-principal");
        Args.Exclude("producer", "operation", "deny-principal", "deny-host");
        Args.Exclude("consumer", "operation", "deny-principal", "deny-host");
        bool isProducer = Args.Has("producer");
        Check(action == "list" || !Args.Has("principal"), "The --principal option is only available if --list is set");
        Check(!isProducer || Args.Has("topic"), "With --producer you must specify a --topic");
        Check(isProducer || !Args.Has("idempotent"), "The --idempotent option is only available if --producer is set");
        Check(
            !Args.Has("consumer")
            || (Args.Count("topic", "group") == 2 && (isProducer || !Args.Has("cluster", "transactional-id"))),
            "With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option "
            + "should be specified.");
        return action;
    }

    private IEnumerable<AclFilter> ReadResources()
    {
        string text = Args["resource-pattern-type"] ?? "literal";
        AclPatternType pattern = KafkaText.Member<AclPatternType>(text)
            ?? throw KafkaArguments.Error($"Cannot parse argument '{text}' of option resource-pattern-type");
        Check(
            !Args.Has("add") || pattern is AclPatternType.Literal or AclPatternType.Prefixed,
            $"A '--resource-pattern-type' value of '{KafkaText.Constant(pattern)}' is not valid when adding acls.");
        bool hasCluster = Args.Has("idempotent") || (Args.Has("cluster") && pattern == AclPatternType.Literal);
        return
        [
            .. Of(AclResourceType.Topic, Args.All("topic")),
            .. Of(AclResourceType.Cluster, hasCluster ? [AclBinding.ClusterName] : [])
                .Select(one => one with { PatternType = AclPatternType.Literal }),
            .. Of(AclResourceType.Group, Args.All("group")),
            .. Of(AclResourceType.TransactionalId, Args.All("transactional-id")),
            .. Of(AclResourceType.DelegationToken, Args.All("delegation-token")),
            .. Of(AclResourceType.User, Args.All("user-principal")),
        ];

        IEnumerable<AclFilter> Of(AclResourceType type, string[] names) => names.Select(
            name => new AclFilter { ResourceType = type, ResourceName = name.Trim(), PatternType = pattern });
    }

    private IEnumerable<AclOperation> OperationsOn(AclResourceType type)
    {
        ClientRoles roles = new(Args.Has("producer"), Args.Has("consumer"), Args.Has("idempotent"));
        if (!roles.IsEmpty)
        {
            return roles.OperationsOn(type);
        }

        AclOperation[] supported = AclWarnings.SupportedOn(type);
        return Args.All("operation").DefaultIfEmpty("All").Select(name =>
            KafkaText.Member<AclOperation>(name) is { } one && supported.Contains(one)
                ? one
                : throw KafkaArguments.Error($"ResourceType {KafkaText.Constant(type)} only supports operations "
                    + $"[{supported.Select(known => KafkaText.Constant(known)).Joined(", ")}]"));
    }

    private AclBinding[] AclsOf(AclFilter resource) =>
    [
        .. (from permission in new[] { "allow", "deny" }
            from principal in Args.All($"{permission}-principal")
            from host in Args.All($"{permission}-host").DefaultIfEmpty("*")
            from operation in OperationsOn(resource.ResourceType)
            select new AclBinding(resource.ResourceType, resource.ResourceName!, Principal(principal), operation)
            {
                PatternType = resource.PatternType,
                Host = host.Trim(),
                Permission = permission == "allow" ? AclPermission.Allow : AclPermission.Deny,
            }).Distinct(),
    ];

    private async Task AddAsync(AclFilter resource, AclBinding[] acls)
    {
        Check(acls.Length > 0, "You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.");
        IReadOnlyList<AclBinding> existing = await Admin.Acls.DescribeAsync(resource);
        Print(acls.Intersect(existing).Select(
            acl => $"Acl (pattern={Pattern(resource)}, entry={Entry(acl)}) already exists."));
        if (acls.Except(existing).ToArray() is { Length: > 0 } added)
        {
            Print($"Adding ACLs for resource `{Pattern(resource)}`: \n {Entries(added)}\n");
            (await Admin.Acls.CreateAsync(added)).ThrowFirst();
            Array.ForEach(AclWarnings.Of(added), warning => Warn($"Warning: {warning}"));
        }
    }

    private async Task RemoveAsync(AclFilter resource, AclBinding[] acls)
    {
        if (!Args.Has("force"))
        {
            Print("Are you sure you want to "
                + (acls.Length == 0 ? "delete all ACLs for" : $"remove ACLs: \n {Entries(acls)}\n from")
                + $" resource filter `{Pattern(resource)}`? (y/n)");
            FailIf(!Io.IsInputTerminal, "Cannot confirm, because the input is not a console. Use --force.");
            using StreamReader input = new(Io.InputStream, leaveOpen: true);
            if ((await input.ReadLineAsync())?.Trim() is not ("y" or "Y"))
            {
                return;
            }
        }

        foreach (var result in await Admin.Acls.DeleteAsync(acls.Select(AclFilter.Of).DefaultIfEmpty(resource)))
        {
            result.Value.ThrowIfFailed();
        }
    }

    private async Task ListAsync(AclFilter[] filters)
    {
        string[] principals = [.. Args.All("principal").Where(one => one != "").Select(Principal).Distinct()];
        AclBinding[] acls = [.. (await Task.WhenAll(filters.Select(filter => Admin.Acls.DescribeAsync(filter))))
            .SelectMany(found => found).Distinct()];
        foreach (string? principal in principals.DefaultIfEmpty())
        {
            PrintIf(principal is not null, $"ACLs for principal `{principal}`");
            Print(acls.Where(acl => principal is null || acl.Principal == principal)
                .GroupBy(acl => Pattern(AclFilter.Of(acl)))
                .Select(group => $"Current ACLs for resource `{group.Key}`:\n{Entries(group)}\n"));
        }
    }
}
