using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Unit.Protocol.Scheduling;

/// <summary>The thread and the order in which a strand runs callbacks.</summary>
public sealed class StrandTests
{
    [Fact]
    public void Post_IdleStrand_RunsAtOnce()
    {
        List<int> ran = [];
        new Strand().Post(() => ran.Add(1));

        Assert.Equal([1], ran);
    }

    [Fact]
    public void Post_WithinACallback_RunsAfterIt()
    {
        Strand strand = new();
        List<int> ran = [];
        strand.Post(() =>
        {
            strand.Post(() => ran.Add(2));
            ran.Add(1);
        });

        Assert.Equal([1, 2], ran);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void PostFlushing_OnASharedThread_LeavesItWithAllThatFollows(bool isStrandBusy)
    {
        List<int> order = [];
        Action? rest = null;
        Strand strand = new() { Offload = drain => rest = drain };
        new Strand().Post(() =>
        {
            Action posts = () =>
            {
                strand.PostFlushing(() => order.Add(1));
                strand.Post(() => order.Add(2));
            };
            (isStrandBusy ? () => strand.Post(posts) : posts)();
        });
        Assert.Empty(order);

        rest!();
        Assert.Equal([1, 2], order);
        Assert.False(strand.IsBusy);
    }

    [Fact]
    public void Post_StrandStaysBusy_LeavesASharedThreadOnceAndKeepsTheOrder()
    {
        List<Action> elsewhere = [];
        Strand strand = new() { Spread = elsewhere.Add };
        List<int> ran = [];
        List<int> all = [.. Enumerable.Range(0, 100)];
        new Strand().Post(() => strand.Post(() => all.ForEach(one => strand.Post(() => ran.Add(one)))));
        Assert.Equal(16, ran.Count);

        Assert.Single(elsewhere)();
        Assert.Equal(all, ran);
        Assert.False(strand.IsBusy);
    }

    [Fact]
    public void TryCompleteInline_InNestedStrands_CountsForTheOutermostUntilItIsIdle()
    {
        Strand outer = new();
        List<bool> allowed = [];
        void Complete() => new Strand().Post(() => allowed.Add(Strand.TryCompleteInline()));
        outer.Post(() =>
        {
            Complete();
            Complete();
            outer.Post(Complete);
        });
        outer.Post(Complete);

        Assert.Equal([true, true, false, true], allowed);
    }

    [Fact]
    public void Post_StrandThatRunsElsewhere_NeverRunsOnThePoster()
    {
        Queue<Action> elsewhere = new();
        Strand strand = new() { Dispatcher = elsewhere.Enqueue };
        List<int> ran = [];
        strand.Post(() => ran.Add(1));
        strand.Post(() => ran.Add(2));

        Assert.Empty(ran);
        Assert.Single(elsewhere).Invoke();
        Assert.Equal([1, 2], ran);

        strand.Post(() => ran.Add(3));
        Assert.Equal([1, 2], ran);
        elsewhere.Last().Invoke();
        Assert.Equal([1, 2, 3], ran);
    }

    [Fact]
    public void PostAndRun_WithADispatcher_RunsHereButOvertakesNothing()
    {
        Queue<Action> elsewhere = [];
        Strand strand = new() { Dispatcher = elsewhere.Enqueue };
        List<int> ran = [];

        strand.PostAndRun(() => ran.Add(1));
        strand.Post(() => ran.Add(2));
        strand.PostAndRun(() => ran.Add(3));

        Assert.Equal([1], ran);
        Assert.Single(elsewhere).Invoke();
        Assert.Equal([1, 2, 3], ran);
    }

    [Fact]
    public void Post_FromManyThreads_RunsOneCallbackAtATimeAndEachOnce()
    {
        const int Threads = 6;
        const int Posts = 200_000;
        Strand strand = new();
        int inside = 0;
        int overlaps = 0;
        int ran = 0;
        void Callback(object? first, object? second)
        {
            if (Interlocked.Exchange(ref inside, 1) != 0)
            {
                Interlocked.Increment(ref overlaps);
            }

            ran++;
            Volatile.Write(ref inside, 0);
        }

        Thread[] posters = [.. Enumerable.Range(0, Threads).Select(_ => new Thread(() =>
        {
            for (int i = 0; i < Posts; i++)
            {
                strand.Post(Callback, null, null);
            }
        }))];
        Array.ForEach(posters, poster => poster.Start());
        Array.ForEach(posters, poster => poster.Join());

        Assert.Equal(0, overlaps);
        Assert.Equal(Threads * Posts, ran);
        Assert.False(strand.IsBusy);
    }
}
