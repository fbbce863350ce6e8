using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Security;

/// <summary><c>acls</c>: lists, adds and removes ACLs.</summary>
internal static class AclsCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("acls", "Manage access control lists")
        {
            List(options), Add(options), Remove(options),
        });

    private static Command List(ClusterOptions options)
    {
        AclOptions aclOptions = new();
        Command list = new("list", "List the ACLs that match the options (default: all)");
        aclOptions.AddTo(list);
        return list.Run(options, async (context, admin, cancellation) =>
        {
            Warn(context, await ShowAsync(context, admin, aclOptions.Filters(context), cancellation));
        });
    }

    private static Command Add(ClusterOptions options)
    {
        AclOptions aclOptions = new();
        Command add = new("add", "Add ACLs that allow or deny operations on resources");
        aclOptions.AddTo(add);
        return add.Run(options, async (context, cancellation) =>
        {
            AclBinding[] acls = aclOptions.Bindings(context);
            await using KafkaAdmin admin = context.Admin();
            ChangeReport changes = new();
            foreach ((AclBinding acl, Outcome result) in await admin.Acls.CreateAsync(acls, cancellation))
            {
                changes.Add(result, $"added: {Describe(acl)}", Fields(acl));
            }

            context.Finish(changes);
            Warn(context, acls);
            return context.ExitCode;
        });
    }

    private static Command Remove(ClusterOptions options)
    {
        AclOptions aclOptions = new();
        Option<bool> execute = new("--execute") { Description = "Apply changes (default: dry run)" };
        Command remove = new("remove", "Remove the ACLs that the options match; a dry run by default") { execute };
        aclOptions.AddTo(remove);
        return remove.Run(options, async (context, admin, cancellation) =>
        {
            AclFilter[] filters = aclOptions.Filters(context);
            if (!context.Value(execute))
            {
                await ShowAsync(context, admin, filters, cancellation);
                await new PlanChecks(admin, cancellation).RequireAlterClusterAsync();
                context.Warn("nothing was removed: add --execute to remove these ACLs");
                return;
            }

            ChangeReport changes = new();
            foreach (Outcome<IReadOnlyList<AclBinding>> result in
                (await admin.Acls.DeleteAsync(filters, cancellation)).Values)
            {
                foreach (AclBinding acl in result.Value)
                {
                    changes.Done($"removed: {Describe(acl)}", Fields(acl));
                }
            }

            context.Finish(changes);
        });
    }

    private static void Warn(ToolContext context, IEnumerable<AclBinding> acls) =>
        Array.ForEach(AclWarnings.Of(acls), warning => context.Warn($"warning: {warning}"));

    /// <summary>Prints and returns the ACLs that match.</summary>
    private static async Task<HashSet<AclBinding>> ShowAsync(
        ToolContext context, KafkaAdmin admin, AclFilter[] filters, CancellationToken cancellation)
    {
        HashSet<AclBinding> acls = [];
        foreach (AclFilter filter in filters)
        {
            acls.UnionWith(await admin.Acls.DescribeAsync(filter, cancellation));
        }

        Report report = new("principal", "permission", "operation", "resource", "name", "pattern", "host")
        {
            Empty = "no ACL matches",
        };
        foreach (AclBinding acl in acls.OrderBy(acl => acl.ResourceType).ThenBy(
            acl => acl.ResourceName, StringComparer.Ordinal).ThenBy(acl => acl.Principal, StringComparer.Ordinal)
            .ThenBy(acl => acl.Operation))
        {
            report.Add([.. Fields(acl).Select(field => field.Value)]);
        }

        context.Screen.Show(report);
        return acls;
    }

    private static Tone ToneOf(AclPermission permission) => permission == AclPermission.Deny ? Tone.Bad : Tone.Good;

    public static string Describe(AclBinding acl) => $"{acl.Principal} {RuleOf(acl)}";

    /// <summary>Describes an ACL without its principal.</summary>
    public static string RuleOf(AclBinding acl) =>
        $"{AclOptions.ToKebabCase(acl.Permission)} {AclOptions.ToKebabCase(acl.Operation)} on "
        + $"{AclOptions.ToKebabCase(acl.ResourceType)} {acl.ResourceName}"
        + (acl.PatternType == AclPatternType.Prefixed ? "..." : "") + (acl.Host == "*" ? "" : $" from {acl.Host}");

    private static (string Name, Cell Value)[] Fields(AclBinding acl) =>
    [
        ("principal", acl.Principal),
        ("permission", ((Cell)AclOptions.ToKebabCase(acl.Permission)).As(ToneOf(acl.Permission))),
        ("operation", AclOptions.ToKebabCase(acl.Operation)), ("resource", AclOptions.ToKebabCase(acl.ResourceType)),
        ("name", acl.ResourceName), ("pattern", AclOptions.ToKebabCase(acl.PatternType)), ("host", acl.Host),
    ];
}
