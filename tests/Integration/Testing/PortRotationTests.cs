using System.Net;
using System.Net.Sockets;
using KRaftSharp.Testing.Nodes;

namespace KRaftSharp.Tests.Integration.Testing;

/// <summary>Each rotation stands for a process. No other test uses these ports.</summary>
public sealed class PortRotationTests
{
    private const int First = 13_100;
    private const int PortsOfBlock = PortRotation.BlockSize - 1;

    [Fact]
    public void Ports_ThatNoNodeHasBound_AreNotGivenToAnotherProcess()
    {
        using PortRotation one = new(First, blocks: 4, heldBlocks: 2);
        using PortRotation other = new(First, blocks: 4, heldBlocks: 2);
        int[] stopped = Take(one, 2 * PortsOfBlock);

        Assert.Empty(Take(other, 8 * PortsOfBlock).Intersect(stopped));
    }

    [Fact]
    public void Ports_OfOneProcess_RepeatOnlyAfterAllOthers()
    {
        using PortRotation ports = new(First, blocks: 4, heldBlocks: 1);

        Assert.Distinct(Take(ports, 4 * PortsOfBlock));
    }

    [Fact]
    public void Block_ThatAProcessHasUsedLongAgo_IsFreeForAnother()
    {
        using PortRotation one = new(First, blocks: 2, heldBlocks: 1);
        using PortRotation other = new(First, blocks: 2, heldBlocks: 1);
        int[] old = Take(one, PortsOfBlock);
        one.Next();

        Assert.Equal([.. old, .. old], Take(other, 2 * PortsOfBlock));
    }

    [Fact]
    public void Port_OtherProcessesHoldAllBlocks_IsOneThatNobodyListensOn()
    {
        using PortRotation one = new(First, blocks: 1, heldBlocks: 1);
        using PortRotation other = new(First, blocks: 1, heldBlocks: 1);
        using TcpListener node = new(IPAddress.Loopback, one.Next());
        node.Start();

        Assert.Equal(First + 2, other.Next());
    }

    private static int[] Take(PortRotation ports, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => ports.Next())];
}
