using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Tests.Property.Raft;

/// <content>Losses of flushed data, after which a node keeps its identity as a voter.</content>
internal sealed partial class RaftNet
{
    /// <summary>Stops a node, and gives it a new disk that is formatted like its first one.</summary>
    public void ReplaceDisk(ModelNode node)
    {
        CutLog(node, 0);
        LoseState(node);
    }

    /// <summary>Stops a node, and deletes its quorum-state.</summary>
    public void LoseState(ModelNode node)
    {
        Crash(node);
        node.Disk = ModelNode.NoState;
        node.LastEpoch = 0;
    }

    /// <summary>Stops a node, and leaves its disk as a start does that finds damage at an offset.</summary>
    public void CutLog(ModelNode node, long offset)
    {
        Crash(node);
        _oracle.OnDiskLost(node);
        node.Log.Truncate(Math.Min(offset, node.Log.EndOffset));
        node.Disk = node.Disk with { Amnesia = Amnesia.LostRecords };
    }

    // The promise covers a minority at a time, once each node has a record, and no growth from one or two voters.
    private void Forget(ModelNode node)
    {
        int fewest = _plan.IsDynamic ? _sets.Concat(_nodes.Select(each => each.Log.Voters.Current))
            .Min(voters => voters.Count) : _plan.Nodes;
        ModelNode[] forgetful = [.. _nodes.Where(each => each != node && each.Disk.Amnesia != Amnesia.None)];
        if (fewest < (_plan.IsDynamic ? 3 : 2) || forgetful.Length + 1 > Math.Max((fewest - 1) / 2, 1)
            || _wiped > 0 || NowMs < 3000 || _nodes.Except(forgetful).Any(each => each.Log.DurableEnd == 0))
        {
            return;
        }

        Action[] losses =
        [
            () => ReplaceDisk(node),
            () => LoseState(node),
            () => CutLog(node, _prng.Below((int)node.Log.EndOffset)),
        ];
        losses[_prng.Below(losses.Length)]();
        LossCount++;
        Schedule(_prng.Between(1, 80), () => StartIfDown(node));
    }
}
