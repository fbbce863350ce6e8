using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;

namespace KRaftSharp.Platforms;

/// <summary>Starts the tool of the platform. Disposal kills the processes that still run.</summary>
internal sealed class Tool(string[] command) : IDisposable
{
    private readonly ConcurrentQueue<Process> _started = [];

    /// <summary>The caller reads the standard output. Errors go to the log of the step.</summary>
    public Process Start(params string[] arguments)
    {
        Progress.Say($"kraftsharp {string.Join(' ', arguments)}");
        ProcessStartInfo start = new(command[0], [.. command[1..], .. arguments])
        {
            RedirectStandardOutput = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        if (OperatingSystem.IsWindows())
        {
            start.Environment["DOTNET_STARTUP_HOOKS"] = typeof(StartupHook).Assembly.Location;
        }

        Process process = Process.Start(start)!;
        _started.Enqueue(process);
        return process;
    }

    /// <summary>Returns the output of a command, which must succeed.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        Process process = Start(arguments);
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Console.Write(output);
        Assert.True(process.ExitCode == 0, $"the command ended with {process.ExitCode}");
        return output;
    }

    public void Dispose()
    {
        foreach (Process process in _started)
        {
            process.Kill();
            process.Dispose();
        }
    }
}
