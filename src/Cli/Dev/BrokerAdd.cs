using KRaftSharp.Client.Configuration;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Dev;

/// <summary><c>dev add</c>: starts one more broker, with the options of the others. It is no controller.</summary>
internal static class BrokerAdd
{
    public static async Task RunAsync(DevContext context, StartOptions start)
    {
        ClusterFolder folder = context.Folder;
        FolderMove.Follow(folder);
        NodeFiles[] brokers = Array.FindAll(folder.ListNodes(), node => node.Id <= NodeFiles.MaxBrokerId);
        DevException.ThrowIf(brokers.Length == 0, $"no cluster in {folder.FullPath}: run '{context.Command} up' first");
        ClusterPlan plan = PlanOptions.Load(folder)?.ToPlan() ?? throw new DevException(
            $"the options of this cluster are not known: run '{context.Command} up' with its ports and --config first");
        NodeFiles added = folder.Node(brokers[^1].Id + 1);
        (plan with { Nodes = added.Id }).Validate();
        DevException.ThrowIf(
            plan.ControllerIds.Select(folder.Node).Count(context.IsUp) <= plan.Nodes / 2,
            $"a broker can join only while most controllers are up: run '{context.Command} up' first");
        DevException.ThrowIf(Path.Exists(added.LogDirectory), $"{added.LogDirectory} exists: move it away");

        NodeStarter starter = new(context, start);
        folder.HideSecrets();
        added.WriteConfig(plan.ConfigOf(added.Id, folder));
        try
        {
            await starter.RequireFreePortsAsync([added]);
        }
        catch (DevException)
        {
            BusyFiles.Delete(added.Config); // so that a retry adds the same node
            throw;
        }

        var planned = PropertyFile.Parse(plan.ConfigOf(brokers[0].Id, folder));
        if (brokers[0].ReadProperties().Except(planned).Select(pair => pair.Key).ToArray() is [_, ..] edited)
        {
            await context.Io.Error.WriteLineAsync(
                $"node {added.Id} does not get your edits of {brokers[0].Config}: {string.Join(", ", edited)}");
        }

        await starter.StartAsync([added]);
        await ClusterStatus.PrintAsync(context);
        await context.Io.Error.WriteLineAsync(
            $"broker {added.Id} is empty: '{context.Tool} balance --execute' gives it its share");
    }
}
