using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Groups;

/// <summary>A share group's tracking of its state at the share coordinator.</summary>
public sealed class StateTopicsTests
{
    private static readonly Uuid Topic = new(0, 1);

    [Fact]
    public void Complete_OnlyWhatIsThere_IsAssigned()
    {
        StateTopics topics = StateTopics.None.Begin(Of(0, 1));
        Assert.Empty(topics.Initialized);

        topics = topics.Complete(Of(0));

        Assert.Equal([0], topics.Initialized[Topic].Partitions);
        Assert.Equal([1], topics.Initializing[Topic].Partitions);
    }

    [Fact]
    public void GiveUp_LeavesWhatIsThere()
    {
        StateTopics topics = StateTopics.None.Begin(Of(0)).Complete(Of(0)).Begin(Of(1)).CancelInitialization(Of(1));

        Assert.Empty(topics.Initializing);
        Assert.Equal([0], topics.Initialized[Topic].Partitions);
    }

    [Fact]
    public void Forget_LeavesNothing()
    {
        StateTopics topics = StateTopics.None.Begin(Of(0, 1)).Complete(Of(1)).RemoveTopics([Topic]);

        Assert.False(topics.Contains(Topic));
    }

    private static Dictionary<Uuid, StateTopic> Of(params int[] partitions) =>
        new() { [Topic] = new StateTopic("t", [.. partitions], 0) };
}
