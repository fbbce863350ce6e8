using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

public sealed class ShardResponsesTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(16, 1)]
    [InlineData(40, 3)]
    public void Round_ByNumberOfResponses_IsDeliveredByOtherThreadsEvenIfTheShardCloses(int count, int threads)
    {
        List<Action> work = [];
        ShardResponses responses = new(work.Add);
        var all = Enumerable.Range(0, count).Select(static _ => new DeferredResponse<string>()).ToList();
        all.ForEach(responses.Track);

        responses.BeginRound();
        all.ForEach(static one => one.Set("done"));
        responses.EndRound();
        responses.FailAll(ErrorCode.NotCoordinator);

        Assert.Equal((threads, threads == 0), (work.Count, all.Exists(static one => one.Task.IsCompleted)));
        work.ForEach(static deliver => deliver());
        Assert.All(all, static one => Assert.True(one.Task is { IsCompleted: true, Result.Value: "done" }));
    }
}
