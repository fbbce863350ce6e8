using System.ComponentModel;
using System.Diagnostics;

namespace KRaftSharp.Cli.Dev;

/// <summary>Runs short programs.</summary>
internal static class Programs
{
    /// <summary>The words that start this tool again: its own file, or <c>dotnet</c> and its assembly.</summary>
    public static string[] ThisTool =>
        string.Equals(Path.GetFileNameWithoutExtension(Environment.ProcessPath), "dotnet", StringComparison.Ordinal)
            ? [Environment.ProcessPath!, Environment.GetCommandLineArgs()[0]]
            : [Environment.ProcessPath!];

    /// <summary>Returns the standard output followed by the standard error, or the reason why the program did not
    /// start.</summary>
    public static (bool IsOk, string Output) Run(params string[] command)
    {
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            Task<string> errors = process.StandardError.ReadToEndAsync();
            string output = process.StandardOutput.ReadToEnd() + errors.GetAwaiter().GetResult();
            process.WaitForExit();
            return (process.ExitCode == 0, output);
        }
        catch (Win32Exception error)
        {
            return (false, error.Message);
        }
    }
}
