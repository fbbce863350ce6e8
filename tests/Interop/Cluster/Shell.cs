using System.Diagnostics;
using System.Text;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>Runs programs and captures their output.</summary>
internal static class Shell
{
    /// <summary>Returns the standard output. The exit code must be 0.</summary>
    public static async Task<string> RunAsync(
        string program, IEnumerable<string> arguments, string? input = null, TimeSpan? timeout = null,
        IReadOnlyDictionary<string, string>? environment = null)
    {
        if (program == "bash" || program.EndsWith(".sh", StringComparison.Ordinal))
        {
            Require.Linux("GNU's tools, which the scripts of the tests use");
        }

        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            WorkingDirectory = Repository.Root,

            // The tool must not reach the cluster of the user's default profile.
            Environment =
            {
                ["KRAFTSHARP_PROFILES"] = Repository.PathOf("artifacts", "profiles.json"),
                ["KRAFTSHARP_PROFILE"] = "",
            },
        };
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        using Process process = Process.Start(start)!;
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        if (input is not null)
        {
            await process.StandardInput.WriteAsync(input);
        }

        process.StandardInput.Close();
        using CancellationTokenSource limit = new(timeout ?? TimeSpan.FromSeconds(60));
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException(await DescribeAsync("did not end"));
        }

        Assert.True(process.ExitCode == 0, await DescribeAsync($"ended with {process.ExitCode}"));
        return Portable.Lines(await output);

        // A command can be a long script, and a CI log may be cut. So the cause comes first.
        async Task<string> DescribeAsync(string outcome) =>
            $"{program} {outcome}: {Tail(await errors)}\nIts output: {Tail(await output)}\n"
            + $"Its arguments: {string.Join(' ', arguments)}";
    }

    private static string Tail(string text) => text[^Math.Min(4000, text.Length)..];

    /// <summary>True if the program is on the PATH.</summary>
    public static bool Exists(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator)
        .Any(folder => folder.Length > 0 && File.Exists(Path.Combine(folder, program)));
}
