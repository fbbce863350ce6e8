using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace KRaftSharp.Server.Hosting;

/// <summary>The pages of the native binary that a start has read. A running node needs few of them again.</summary>
/// <remarks>They stay in the page cache, where the system can reclaim them first. A later use maps a page again.
/// </remarks>
internal static partial class StartupPages
{
    private const string MapsFile = "/proc/self/smaps";
    private const int AdviseDontNeed = 4;

    // Parts of the start follow the ready line: leaders are elected, coordinators load and clients connect again.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    /// <summary>Unmaps the pages once the node has settled, unless it stops before.</summary>
    /// <remarks>This does nothing on the .NET runtime, and outside Linux.</remarks>
    public static async Task ReleaseAsync(Task stop)
    {
        if (!OperatingSystem.IsLinux() || RuntimeFeature.IsDynamicCodeSupported || !File.Exists(MapsFile)
            || await Task.WhenAny(stop, Task.Delay(Settling, TimeProvider.System)) == stop)
        {
            return;
        }

        // All are found first, or the code that finds them would be mapped again.
        (nuint, nuint)[] ranges = [.. UnchangedRanges(File.ReadLines(MapsFile), Environment.ProcessPath ?? "")];
        foreach ((nuint start, nuint end) in ranges)
        {
            _ = Advise(start, end - start, AdviseDontNeed);
        }
    }

    /// <summary>Returns the read-only mappings of a file that the system can read from that file again.</summary>
    /// <remarks>The loader changes some pages before it makes them read-only. Those count as anonymous.</remarks>
    internal static IEnumerable<(nuint Start, nuint End)> UnchangedRanges(IEnumerable<string> maps, string file)
    {
        string[]? range = null;
        foreach (string line in maps)
        {
            // Only these few lines are split. The garbage of all would stay in memory until the first collection.
            if (line.EndsWith(file, StringComparison.Ordinal)
                && Fields(line) is [string addresses, "r--p" or "r-xp", _, _, _, string path] && path == file)
            {
                range = addresses.Split('-');
            }
            else if (range is not null && line.StartsWith("Anonymous:", StringComparison.Ordinal))
            {
                if (Fields(line) is [_, "0", _])
                {
                    yield return (Address(range[0]), Address(range[1]));
                }

                range = null;
            }
        }
    }

    private static string[] Fields(string line) =>
        line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static nuint Address(string text) =>
        nuint.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint start, nuint length, int advice);
}
