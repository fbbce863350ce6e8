using System.CommandLine;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Manifests;

/// <summary><c>export</c>: prints a cluster's topics, ACLs and quotas as a file for <c>apply</c>.</summary>
internal static class ExportCommand
{
    public static Command Create(ClusterOptions options)
    {
        Option<string[]> only = new("--only") { Description = "Only this section; repeatable" };
        only.AcceptOnlyFromAmong(ManifestReader.Sections);
        Command command = new("export", "Print topics, settings, ACLs and quotas as a YAML file for apply") { only };
        return options.AddTo(command).Run(options, async (context, admin, cancellation) =>
        {
            Usage.RejectIf(context.Screen.IsJson || context.Screen.IsTsv, "export prints YAML; leave out --output");
            ClusterReader cluster = new(admin, cancellation);
            Manifest manifest = new(
                await ReadAsync("topics", async () => await cluster.TopicsAsync(
                    await cluster.TopicNamesAsync(), (name, failure) => context.Skip($"topic '{name}'", failure))),
                await ReadAsync("acls", cluster.AclsAsync), await ReadAsync("quotas", cluster.QuotasAsync));
            if (manifest is (null, null, null))
            {
                throw new ToolException("nothing was exported", "choose another section with --only");
            }

            context.Screen.PrintDocument(ManifestWriter.Write(manifest).TrimEnd('\n'));

            // A section that is not read is left out of the file. If it were written as an empty section, apply would
            // remove all ACLs or quotas.
            async Task<Section<T>?> ReadAsync<T>(string section, Func<Task<Section<T>>> read)
            {
                try
                {
                    return context.Value(only) is [_, ..] some && !some.Contains(section) ? null : await read();
                }
                catch (KafkaException error) when (error.Code == ErrorCode.SecurityDisabled)
                {
                    context.Warn($"the file has no {section}, because the cluster has no authorizer");
                }
                catch (KafkaException error) when (
                    error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.UnsupportedVersion)
                {
                    context.Skip($"the {section}", new Outcome(error.Code, error.Message));
                }

                return null;
            }
        });
    }
}
