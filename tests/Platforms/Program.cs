using System.Runtime.InteropServices;

namespace KRaftSharp.Platforms;

/// <summary>One step of <c>scripts/check.sh platforms</c>: STEP [COMMAND OF THE TOOL...]. It keeps its files in the
/// working directory.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        Progress.Say($"{RuntimeInformation.OSDescription}, {RuntimeInformation.ProcessArchitecture}");
        using Tool tool = new([.. arguments.Skip(1)]);
        try
        {
            Task<string> step = arguments.FirstOrDefault() switch
            {
                "tests" => UnitTests.RunAsync(),
                "node" => new NodeStep(tool).RunAsync(),
                "cluster" => ClusterStep.RunAsync(),
                "dev" => new DevStep(tool).RunAsync(),
                _ => throw new ArgumentException("the steps are tests, node, cluster and dev"),
            };
            Console.WriteLine(await step);
            return 0;
        }
        catch (Exception error)
        {
            Console.WriteLine(error);
            return 1;
        }
    }
}
