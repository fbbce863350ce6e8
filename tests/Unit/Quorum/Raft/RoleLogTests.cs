using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver;
using KRaftSharp.Quorum.Raft.Messages;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Quorum.Raft;

public sealed class RoleLogTests : ILogger
{
    private readonly List<string> _lines = [];

    [Theory]
    [InlineData(Amnesia.None, "No leader serves this node")]
    [InlineData(Amnesia.LostRecords, "The quorum waits for nodes 2 and 3")]
    public void Voter_LosesItsLeaderForMinutes_LogsEachStepOnceAndThenCounts(Amnesia amnesia, string cause)
    {
        ReplicaFixture node = new(durable: new ElectionState(4, 2, null) { Amnesia = amnesia });
        RoleLog log = new(this, 1, node.Replica, node.NowMs);

        for (int second = 0; second < 130; second++)
        {
            node.Clear();
            node.Advance(1000);
            node.Effects.OfType<RaftEffect.RoleChanged>().ToList().ForEach(log.OnRoleChanged);
            log.Check(node.NowMs);
        }

        Assert.Equal(2, _lines.Count(line => line.Contains("role changed from", StringComparison.Ordinal)));
        Assert.Equal(3, _lines.Count(line => line.Contains(cause, StringComparison.Ordinal)));
        Assert.Matches(@"waiting for 125 s \(\d\d repeated", _lines[^1]);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _lines.Add(formatter(state, exception));
}
