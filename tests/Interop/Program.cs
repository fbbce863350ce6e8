using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Interop;

/// <summary>Runs a scenario for scripts/soak.sh, on the cluster that the script has started.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] arguments)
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
        try
        {
            int duplicates = await scenario.RunUnderLoadAsync(bootstrap, topic, lines, kills);
            string run = kills ? $"{client} {protocol}" : $"{client} {protocol} to consumer";
            Console.WriteLine($"{run}: {lines.Count} records, in order per key, {duplicates} duplicates; the lag is 0");
            return 0;
        }
        catch (Exception error) when (error is XunitException or TimeoutException)
        {
            Console.Error.WriteLine(error.Message);
            return 1;
        }
    }
}
