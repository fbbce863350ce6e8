using KRaftSharp.Broker.Network.Scheduling;

namespace KRaftSharp.Tests.Unit.Broker.Network;

public sealed class ReadThreadsTests
{
    [Fact]
    public async Task Reads_ThatWaitForEachOther_GetAThreadEachUpToTheLimit()
    {
        ReadThreads threads = new(maxThreads: 3);
        using Barrier together = new(3);
        TaskCompletionSource<int>[] reads =
        [
            .. Enumerable.Range(0, 9)
                .Select(_ => new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously)),
        ];

        Array.ForEach(reads, read => threads.Run(() => read.SetResult(
            together.SignalAndWait(TimeSpan.FromMinutes(1)) ? Environment.CurrentManagedThreadId : -1)));

        Assert.Equal(3, (await Task.WhenAll(reads.Select(read => read.Task))).Distinct().Count());
    }
}
