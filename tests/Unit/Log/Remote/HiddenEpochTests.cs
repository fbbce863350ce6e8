using System.Text;
using KRaftSharp.Log.Epochs;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>A crash can move a tiered log's start back to its checkpoint, so its file must keep older epochs.</summary>
public sealed class HiddenEpochTests
{
    [Fact]
    public void HideBefore_TheStartMovesTwice_OnlyTheFileKeepsTheOldEpochs()
    {
        LeaderEpochCache epochs = new();
        epochs.Replace([new(0, 0), new(1, 10), new(2, 20)]);

        epochs.HideBefore(15);
        epochs.HideBefore(25);
        epochs.Assign(3, 30);

        Assert.Equal([new(2, 25), new(3, 30)], epochs.Entries);
        Assert.Equal("0\n4\n0 0\n1 10\n2 20\n3 30\n", Encoding.UTF8.GetString(epochs.TakeChanges()!));
    }
}
