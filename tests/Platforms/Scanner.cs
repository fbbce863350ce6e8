namespace KRaftSharp.Platforms;

/// <summary>Imitates a virus scanner: holds each file for a moment, and forbids its rename and deletion meanwhile.
/// </summary>
internal static class Scanner
{
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(40);

    /// <summary>Returns the number of files that it has held.</summary>
    public static async Task<int> RunAsync(string folder, CancellationToken stop)
    {
        int count = 0;
        while (!stop.IsCancellationRequested)
        {
            List<IDisposable> held = [];
            try
            {
                foreach (string file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
                {
                    TryHold(file, held);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The node has removed a folder.
            }

            await Task.Delay(Hold, CancellationToken.None);
            held.ForEach(file => file.Dispose());
            count += held.Count;
            await Task.Delay(8 * Hold, CancellationToken.None);
        }

        return count;
    }

    private static void TryHold(string file, List<IDisposable> held)
    {
        try
        {
            held.Add(File.OpenHandle(file, share: FileShare.ReadWrite));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The file is gone, or it is the node's lock.
        }
    }
}
