using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>A voter in a process of its own, which a trial can kill or pause. The process reads commands from its
/// standard input, and responds to each with one line.</summary>
internal sealed class VoterProcess(string engine, int id, string directory, int[] ports) : IDisposable
{
    private const int LinuxSigStop = 19;
    private const string Yes = "yes";

    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(10);

    private Process? _process;

    /// <summary>Runs in the voter's process, and ends with its standard input.</summary>
    /// <param name="arguments">The engine, the id, the directory, and the ports of all voters.</param>
    public static async Task ServeAsync(string[] arguments)
    {
        IVoter voter = IVoter.Create(
            arguments[0], Number(arguments[1]), [.. arguments[3..].Select(Number)], arguments[2]);
        while (Console.ReadLine() is { } line)
        {
            try
            {
                Console.WriteLine(await RespondAsync(voter, line.Split(' ')));
            }
            catch (Exception error)
            {
                Console.WriteLine(error.Message.ReplaceLineEndings(" "));
            }
        }
    }

    /// <summary>Starts the process. Its voter stays silent until <see cref="JoinAsync"/>.</summary>
    public Task LaunchAsync()
    {
        _process = Process.Start(new ProcessStartInfo(
            "dotnet",
            [typeof(IVoter).Assembly.Location, "voter", engine, $"{id}", directory, .. ports.Select(it => $"{it}")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
        return DemandAsync("ping");
    }

    public Task JoinAsync() => DemandAsync("join");

    public async Task<bool> IsLeaderAsync() => await AskAsync("leads") == Yes;

    public async Task<bool> HasAppliedAsync(string name) => await AskAsync($"has {name}") == Yes;

    /// <summary>Returns true if the engine has acknowledged the record.</summary>
    public async Task<bool> TryCommitAsync(string name) => await AskAsync($"commit {name}") == Yes;

    /// <summary>Returns the commits per second of this leader.</summary>
    public async Task<double> MeasureAsync(int inFlight, int seconds)
    {
        string response = await AskAsync($"load {inFlight} {seconds}");
        return double.TryParse(response, CultureInfo.InvariantCulture, out double rate)
            ? rate
            : throw new IOException($"the load on {engine} failed: {response}");
    }

    /// <summary>Sends SIGSTOP. The voter's connections stay open, but it does not respond.</summary>
    public void Pause()
    {
        if (Signal(_process!.Id, LinuxSigStop) != 0)
        {
            throw new Win32Exception();
        }
    }

    /// <summary>Sends SIGKILL, and does not wait, so that several voters can die together.</summary>
    public void Kill() => _process?.Kill();

    /// <summary>Kills the process, and waits until its port and its files are free for the next launch.</summary>
    public void Dispose()
    {
        Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    private static async Task<string> RespondAsync(IVoter voter, string[] command)
    {
        switch (command)
        {
            case ["join"]:
                await voter.StartAsync();
                return Yes;
            case ["commit", var name]:
                await voter.CommitAsync(name).WaitAsync(CommitTimeout);
                return Yes;
            case ["leads"]:
                return voter.IsLeader ? Yes : "no";
            case ["has", var name]:
                return voter.HasApplied(name) ? Yes : "no";
            case ["load", var inFlight, var seconds]:
                double rate = await LoadAsync(voter, Number(inFlight), TimeSpan.FromSeconds(Number(seconds)));
                return rate.ToString(CultureInfo.InvariantCulture);
            default:
                return Yes;
        }
    }

    private static async Task<double> LoadAsync(IVoter voter, int inFlight, TimeSpan duration)
    {
        Stopwatch clock = Stopwatch.StartNew();
        int[] commits = await Task.WhenAll(Enumerable.Range(0, inFlight).Select(async _ =>
        {
            int count = 0;
            for (; clock.Elapsed < duration; count++)
            {
                await voter.CommitAsync("load");
            }

            return count;
        })).WaitAsync(duration + CommitTimeout);
        return commits.Sum() / clock.Elapsed.TotalSeconds;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static extern int Signal(int process, int signal);

    private async Task DemandAsync(string command)
    {
        if (await AskAsync(command) is not Yes and var error)
        {
            throw new IOException($"voter {id} of {engine} failed at '{command}': {error}");
        }
    }

    private async Task<string> AskAsync(string command)
    {
        await _process!.StandardInput.WriteLineAsync(command);
        return await _process.StandardOutput.ReadLineAsync()
            ?? throw new IOException($"voter {id} of {engine} has ended");
    }
}
