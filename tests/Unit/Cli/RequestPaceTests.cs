using KRaftSharp.Cli.Subjects;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class RequestPaceTests
{
    private readonly ManualTime _time = new();

    [Theory]
    [InlineData(0, 100)]
    [InlineData(1, 200)]
    [InlineData(9, 1000)]
    public async Task Wait_AfterRefusals_TakesTwiceAsLongForEachUpToASecond(int refusals, int waitMs)
    {
        RequestPace pace = new(10, _time);
        await pace.WaitAsync(default);
        for (int count = 0; count < refusals; count++)
        {
            pace.SlowDown();
        }

        Task next = pace.WaitAsync(default);
        _time.Advance(waitMs - 1);
        Assert.False(next.IsCompleted);
        _time.Advance(1);
        await next;
    }
}
