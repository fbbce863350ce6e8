using Xunit.Runner.InProc.SystemConsole;

namespace KRaftSharp.Tests.Running;

/// <summary>Lets a test project with commands of its own share its entry point with xunit's runner.</summary>
internal static class TestRunner
{
    /// <summary>The runner's options have one dash, and <c>dotnet test</c> passes them in a file after "@@".</summary>
    public static bool Takes(string[] arguments) => arguments is ["@@" or ['-', not '-', _, ..], ..];

    public static Task<int> RunAsync(string[] arguments) => ConsoleRunner.Run(arguments);
}
