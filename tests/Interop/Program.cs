using System.Globalization;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Engines;
using KRaftSharp.Tests.Interop.Groups;
using KRaftSharp.Tests.Interop.Migration;
using KRaftSharp.Tests.Interop.Native;
using KRaftSharp.Tests.Interop.Queues;
using KRaftSharp.Tests.Interop.Service;
using KRaftSharp.Tests.Interop.Stack;
using KRaftSharp.Tests.Interop.Tiering;
using KRaftSharp.Tests.Interop.Upgrade;
using KRaftSharp.Tests.Running;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Interop;

/// <summary>Runs the tests, or a scenario for scripts/soak.sh or scripts/check.sh.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        if (TestRunner.Takes(arguments))
        {
            return await TestRunner.RunAsync(arguments);
        }

        if (arguments is ["native", var binary])
        {
            return await ReportAsync(NativeRun.RunAsync(binary)) | await ReportAsync(IdentityRun.RunAsync(binary));
        }

        if (arguments is ["identity", var tool])
        {
            return await ReportAsync(IdentityRun.RunAsync(tool));
        }

        if (arguments is ["migrate", "--tool", var native, .. var nativeWays])
        {
            return await ReportAsync(MigrationRun.RunAsync(nativeWays, native));
        }

        if (arguments is ["migrate", .. var ways])
        {
            return await ReportAsync(MigrationRun.RunAsync(ways));
        }

        if (arguments is [("image" or "kubernetes") and var part, var context, var image, var old])
        {
            return await ReportAsync(part == "image"
                ? DockerRun.RunAsync(context, image, old)
                : KubernetesRun.RunAsync(context, image, old));
        }

        if (arguments is ["released", var sources, var oldTool, var newTool])
        {
            return await ReportAsync(ReleasedUseRun.RunAsync(sources, oldTool, newTool));
        }

        if (arguments is ["service"] or ["outbox", _])
        {
            return await ReportAsync(arguments is [_, var server] ? OutboxRun.RunAsync(server) : ShopRun.RunAsync());
        }

        if (arguments is ["queue", .. var queueOptions])
        {
            return await ReportAsync(QueueRun.RunAsync(queueOptions));
        }

        if (arguments is ["worker", .. var workerOptions])
        {
            return await ReportAsync(WorkerRun.RunAsync(workerOptions));
        }

        if (arguments is ["instance", .. var instance])
        {
            return await ReportAsync(InstanceProgram.RunAsync(instance));
        }

        if (arguments is ["stack", .. var choice])
        {
            return await ReportAsync(StackRun.RunAsync(choice));
        }

        if (arguments is ["tiered", var plugin, var storeUrl, var portBase])
        {
            return await ReportAsync(new TieredMove(
                await File.ReadAllLinesAsync(plugin), storeUrl, int.Parse(portBase, CultureInfo.InvariantCulture))
                .RunAsync());
        }

        return await RunGroupsAsync(arguments);
    }

    private static async Task<int> RunGroupsAsync(string[] arguments)
    {
        if (arguments is not ["groups", var bootstrap, var topic, var input, var client, var protocol, var change])
        {
            Console.Error.WriteLine("usage: groups BOOTSTRAP TOPIC INPUT CLIENT PROTOCOL kill|upgrade");
            return 2;
        }

        bool kills = change == "kill";
        IReadOnlyList<string> lines = Flights.Read(input);
        GroupScenario scenario = new(Enum.Parse<GroupClient>(client, ignoreCase: true), protocol)
        {
            LaterProtocol = kills ? null : "consumer",
        };
        return await ReportAsync(RunGroupAsync());

        async Task RunGroupAsync()
        {
            int duplicates = await scenario.RunUnderLoadAsync(bootstrap, topic, lines, kills);
            string run = kills ? $"{client} {protocol}" : $"{client} {protocol} to consumer";
            Console.WriteLine($"{run}: {lines.Count} records, in order per key, {duplicates} duplicates; the lag is 0");
        }
    }

    private static async Task<int> ReportAsync(Task scenario)
    {
        try
        {
            await scenario;
            return 0;
        }
        catch (Exception error) when (error is XunitException or TimeoutException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }
}
