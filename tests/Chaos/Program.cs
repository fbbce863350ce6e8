using System.Runtime.InteropServices;
using KRaftSharp.Chaos.Endurance;
using KRaftSharp.Chaos.Threads;

namespace KRaftSharp.Chaos;

internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        if (ChaosOptions.Parse(arguments, Console.Error) is not { } options)
        {
            return 2;
        }

        using CancellationTokenSource interrupted = new();
        Console.CancelKeyPress += (_, pressed) =>
        {
            pressed.Cancel = true;
            interrupted.Cancel();
        };
        using PosixSignalRegistration terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            interrupted.Cancel();
        });
        try
        {
            if (options.IsEnduring)
            {
                await using EnduranceRun run = new(options);
                return await run.RunAsync(interrupted.Token);
            }

            return options.StopsThreads
                ? await new ThreadsRun(options).RunAsync(interrupted.Token)
                : await new ChaosRun(options).RunAsync(interrupted.Token);
        }
        catch (Exception error) when (error is InvalidOperationException or TimeoutException
            or OperationCanceledException or Client.KafkaException)
        {
            Console.Error.WriteLine("chaos: " + error.Message);
            return 1;
        }
    }
}
