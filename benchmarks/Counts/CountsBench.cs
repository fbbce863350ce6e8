using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Counts what small operations cost a native binary, for scripts/bench.sh cost counts.</summary>
/// <remarks>On a shared machine, the CPU time of one load differs by a tenth between runs, which hides most changes
/// to the code. Counts of instructions, system calls, wake-ups and allocated bytes repeat much more closely.</remarks>
internal sealed class CountsBench(ILookup<string, string> options)
{
    /// <summary>Returns 1 if a count is higher than that of the other binary, and 2 if the counting failed.</summary>
    public async Task<int> RunAsync()
    {
        try
        {
            return await CompareAsync() ? 0 : 1;
        }
        catch (Exception error) when (error is IOException or KafkaException or InvalidDataException or Win32Exception
            or TimeoutException or SocketException)
        {
            await Console.Error.WriteLineAsync($"counts: {error.Message}");
            return 2;
        }
    }

    private async Task<bool> CompareAsync()
    {
        BinaryCounts ours = new(options["--binary"].Last());
        BinaryCounts? other = options["--against"].LastOrDefault() is { } binary ? new(binary) : null;
        BinaryCounts[] sides = other is null ? [ours] : [ours, other];
        CountedLoad[] loads = ChosenLoads();
        for (int round = 1; round <= Number("--rounds", 5); round++)
        {
            foreach (BinaryCounts side in sides)
            {
                await Console.Error.WriteLineAsync($"round {round}: {side.Binary}");
                await CountRoundAsync(side, round, loads, keepsProfiles: side == ours);
            }
        }

        string[] rises = other is null ? [] : [.. ours.RisesOver(other)];
        IEnumerable<string> parts = options.Contains("--top") ? ours.LargestParts(Number("--top", 0)) : [];
        IEnumerable<string> tables = sides.Select(side => $"{side.Binary}, median (spread):\n\n{side.Table().Trim()}");
        Console.WriteLine(string.Join("\n\n", [.. parts, .. tables, .. rises]));
        if (options["--write"].LastOrDefault() is { } page)
        {
            await MarkedPage.ReplaceAsync(page, [("counts", ours.Table())]);
        }

        return rises is [];
    }

    /// <summary>Counts each load on new processes, so that the spread includes what differs between starts.</summary>
    private async Task CountRoundAsync(BinaryCounts side, int round, CountedLoad[] loads, bool keepsProfiles)
    {
        foreach (var group in loads.GroupBy(load => (load.Brokers, load.UsesTls)))
        {
            // The counter of the wake-ups also counts the allocated bytes.
            foreach (string measure in Count.WithParts)
            {
                using CountedCluster cluster =
                    new(Path.Combine(options["--data"].Single(), "cluster"), Number("--port", 0), group.Key.UsesTls);
                await cluster.StartAsync(side.Binary, group.Key.Brokers, measure);
                foreach (CountedLoad load in group)
                {
                    using LoadRun run = new(cluster, load);
                    side.Add(round, await run.CountAsync(KeepProfile));
                }
            }
        }

        void KeepProfile(string name, string file)
        {
            if (keepsProfiles && options["--keep"].LastOrDefault() is { } folder)
            {
                File.Copy(file, Path.Combine(Directory.CreateDirectory(folder).FullName, name), overwrite: true);
            }
        }
    }

    private CountedLoad[] ChosenLoads()
    {
        string[] known = [.. CountedLoad.All.Select(load => load.Name)];
        string[] names = options["--loads"].LastOrDefault()?.Split(',') ?? known;
        return names.Except(known).FirstOrDefault() is { } unknown
            ? throw new InvalidDataException($"unknown load '{unknown}' (known: {string.Join(", ", known)})")
            : [.. CountedLoad.All.Where(load => names.Contains(load.Name))];
    }

    private int Number(string name, int otherwise) =>
        int.Parse(options[name].LastOrDefault($"{otherwise}"), CultureInfo.InvariantCulture);
}
