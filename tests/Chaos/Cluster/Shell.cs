using System.Diagnostics;

namespace KRaftSharp.Chaos.Cluster;

/// <summary>Runs external programs.</summary>
internal static class Shell
{
    private const int LimitMs = 20_000;

    /// <summary>Returns true if the command succeeds.</summary>
    public static bool Try(params string[] command) => Run(command, out _, out _);

    /// <summary>Returns the standard output.</summary>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static string Do(params string[] command) => Run(command, out string output, out string errors)
        ? output
        : throw new InvalidOperationException($"{string.Join(' ', command)}: {(output + errors).Trim()}");

    /// <summary>Starts a program that appends all its output to a file.</summary>
    public static Process Start(string log, params string[] command) =>
        Process.Start("/bin/sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1", log, .. command]);

    private static bool Run(string[] command, out string output, out string errors)
    {
        output = "";
        errors = "";
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            Task<string> printed = process.StandardOutput.ReadToEndAsync();
            errors = process.StandardError.ReadToEnd();
            if (!process.WaitForExit(LimitMs))
            {
                process.Kill(entireProcessTree: true);
                return false;
            }

            output = printed.GetAwaiter().GetResult();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception missing)
        {
            errors = missing.Message;
            return false;
        }
    }
}
