using System.Runtime.ExceptionServices;
using KRaftSharp.Log.Directories;

namespace KRaftSharp.Server.Hosting;

/// <summary>Runs a loop on several threads if it has enough items to justify them.</summary>
internal sealed class Workers(int threads)
{
    private const int MinParallelItems = 500;

    /// <summary>Blocks until all items are done. Rethrows the first exception.</summary>
    public void ForEach(int count, Action<int> action)
    {
        if (threads < 2 || count < MinParallelItems)
        {
            LogManagerOptions.RunSequentially(count, action);
            return;
        }

        RunInParallel(count, action);
    }

    // A method of its own, so that a small node does not load the library.
    private void RunInParallel(int count, Action<int> action)
    {
        try
        {
            Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = threads }, action);
        }
        catch (AggregateException error)
        {
            ExceptionDispatchInfo.Throw(error.InnerExceptions[0]);
        }
    }
}
