using KRaftSharp.Tests.Property.Generation;
using KRaftSharp.Tests.Running;

namespace KRaftSharp.Tests.Property.Simulation.Runs;

/// <summary>The entry point: runs the tests, the properties with new values, or the simulator.</summary>
internal static class Program
{
    private static int Main(string[] arguments) => arguments switch
    {
        _ when TestRunner.Takes(arguments) => TestRunner.RunAsync(arguments).GetAwaiter().GetResult(),
        ["properties", .. string[] rest] => new PropertiesCommand(Console.Out).Run(rest),
        _ => new SimulateCommand(Console.Out).Run(arguments),
    };
}
