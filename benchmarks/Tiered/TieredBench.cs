using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Tests;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Runs the benchmarks of tiered storage. Each starts nodes of its own.</summary>
internal static class TieredBench
{
    // A part prints its figures, and returns false if they miss its target. The last lowers the store's priority.
    private static readonly (string Name, Func<TieredOptions, Task<bool>> Run)[] Parts =
    [
        ("read", ColdReads.RunAsync),
        ("replica", NewReplica.RunAsync),
        ("latency", ProducerLatency.RunAsync),
        ("start", StartWithSegments.RunAsync),
    ];

    /// <param name="args">The command of the tool, the names of parts, and options with values.</param>
    public static async Task<int> RunAsync(string[] args)
    {
        string[] names = [.. args.Skip(1).TakeWhile(static word => !word.StartsWith('-'))];
        string[][] pairs = [.. args.Skip(1 + names.Length).Chunk(2)];
        if (args.Length == 0 || pairs is [.., [_]] || names.Except(Parts.Select(static part => part.Name)).Any())
        {
            await Console.Error.WriteLineAsync("usage: tiered 'COMMAND OF THE TOOL' [PART...] [OPTION VALUE...]\n"
                + "parts: " + string.Join(' ', Parts.Select(static part => part.Name)));
            return 2;
        }

        ILookup<string, string> values = pairs.ToLookup(static pair => pair[0], static pair => pair[1]);
        await using StoreServer? server = await StartStoreAsync(values["--store"].LastOrDefault());
        TieredOptions options =
            new(args[0].Split(' ', StringSplitOptions.RemoveEmptyEntries), values) { Server = server };
        bool hasPassed = true;
        foreach (var part in Parts.Where(part => names.Length == 0 || names.Contains(part.Name)))
        {
            try
            {
                hasPassed &= await part.Run(options);
            }
            catch (Exception error) when (error is IOException or SocketException or TimeoutException
                or KafkaException or HttpRequestException or ArgumentException)
            {
                Console.WriteLine($"FAILED: {part.Name}: {error.Message}");
                hasPassed = false;
            }
        }

        return hasPassed ? 0 : 1;
    }

    private static async Task<StoreServer?> StartStoreAsync(string? kind)
    {
        if (kind != "folder" && StoreServer.MissingS3 is null)
        {
            Console.WriteLine("store: SeaweedFS on loopback");
            return await StoreServer.StartS3Async();
        }

        Console.WriteLine(kind == "folder" ? "store: a folder" : $"store: a folder, because {StoreServer.MissingS3}");
        return null;
    }
}
