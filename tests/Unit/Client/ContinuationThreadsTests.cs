using KRaftSharp.Client;

namespace KRaftSharp.Tests.Unit.Client;

public sealed class ContinuationThreadsTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Run_WhileCallersBlock_OthersContinue()
    {
        const int callers = 8;
        ContinuationThreads threads = new(TimeSpan.FromSeconds(10));
        threads.Attach();
        using Barrier all = new(callers);
        TaskCompletionSource[] ends = [.. Enumerable.Range(0, callers).Select(_ => new TaskCompletionSource())];

        foreach (TaskCompletionSource end in ends)
        {
            threads.Run(
                _ =>
                {
                    all.SignalAndWait();
                    end.SetResult();
                },
                null);
        }

        await Task.WhenAll(ends.Select(end => end.Task)).WaitAsync(TimeSpan.FromSeconds(30));
    }

    /// <summary>A thread that receives work just as its idle timeout expires still runs it.</summary>
    [Fact]
    public async Task Run_ThreadsThatEndAllTheTime_EachCallerContinuesOnce()
    {
        const int callers = 3000;
        ContinuationThreads threads = new(TimeSpan.Zero);
        threads.Attach();
        int ran = 0;
        for (int i = 0; i < callers; i++)
        {
            TaskCompletionSource end = new(TaskCreationOptions.RunContinuationsAsynchronously);
            threads.Run(
                _ =>
                {
                    Interlocked.Increment(ref ran);
                    end.SetResult();
                },
                null);
            await end.Task.WaitAsync(TimeSpan.FromSeconds(30));
        }

        Assert.Equal(callers, ran);
    }
}
