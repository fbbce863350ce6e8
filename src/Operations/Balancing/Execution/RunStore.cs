using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>Reads and writes the <see cref="RunRecord"/> in the cluster, for one owner of a run.</summary>
/// <remarks>Configs are read from a broker, whose metadata can lag, so a read can lack a key that was just written, or
/// show one that was just deleted. And a write that times out may or may not have happened. So this class tracks which
/// keys the cluster certainly has and which it possibly has. A save adds each wanted key that is not certain, and
/// deletes each unwanted one that is possible.</remarks>
internal sealed class RunStore(IBalanceCluster cluster, RunHead head, string clientId)
{
    /// <summary>If this owner's head is missing from more than this many reads in a row, the broker does not just lag.
    /// Another process has taken the run over, has finished it, and has deleted the record.</summary>
    private const int MaxMisses = 15;

    // All keys that this owner has ever read or written. A read adopts only keys that are not in this set, so that a
    // lagging broker cannot bring back a fact that this owner has removed.
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);
    private readonly HashSet<string> _possible = new(StringComparer.Ordinal);
    private readonly HashSet<string> _certain = new(StringComparer.Ordinal);
    private bool _hasSaved;
    private int _misses;

    public RunRecord Record { get; } = new() { Head = head };

    /// <summary>True if the cluster has keys of the record.</summary>
    public bool IsStored => _possible.Count > 0;

    /// <summary>True if the last read has shown this owner's head, and no higher one.</summary>
    public bool IsClaimed { get; private set; }

    /// <summary>True if the last read lacked the head that this owner has stored. That broker may only lag.</summary>
    public bool IsInDoubt => _misses > 0;

    /// <summary>Adopts the facts that others have stored. Returns false if one of them has taken over.</summary>
    public async Task<bool> ReadAsync()
    {
        var configs = await cluster.DescribeConfigsAsync(ConfigResource.DefaultBroker);
        string[] keys = [.. configs!.Keys.Where(BalanceConfigs.IsRunKey)];
        RunHead? stored = RunRecord.Of(keys).Head;
        bool isOwn = stored is not null && !head.Replaces(stored);
        _hasSaved |= isOwn;
        _misses = _hasSaved && !isOwn ? _misses + 1 : 0;
        if (stored?.Replaces(head) == true || _misses > MaxMisses)
        {
            return false;
        }

        string[] found = [.. keys.Where(_known.Add)];
        IsClaimed = isOwn;
        _possible.UnionWith(found);
        _certain.UnionWith(found);
        Record.Merge(found);
        return true;
    }

    /// <summary>Makes the stored keys equal to the record, in one atomic change.</summary>
    public Task SaveAsync() => SaveAsync(Record.Keys().Append(BalanceConfigs.RunClient(clientId)));

    /// <summary>Deletes the record, or leaves its remaining work to a successor.</summary>
    public Task ReleaseAsync()
    {
        RunRecord left = RunRecord.Of(Record.HasWork ? Record.Keys() : []);
        left.Head = left.Head is { } own ? RunHead.After(own, RunHead.Released, own.Rate) : null;
        left.StoppedTerm = 0;
        return SaveAsync(left.Keys());
    }

    private async Task SaveAsync(IEnumerable<string> keys)
    {
        HashSet<string> wanted = new(keys, StringComparer.Ordinal);
        string[] added = [.. wanted.Except(_certain)], removed = [.. _possible.Except(wanted)];
        if (added.Length + removed.Length == 0)
        {
            return;
        }

        _known.UnionWith(added);
        _possible.UnionWith(added);
        _certain.ExceptWith(removed);
        await cluster.AlterAsync(
            ConfigResource.DefaultBroker,
            [.. added.Select(key => (key, (string?)"")), .. removed.Select(key => (key, (string?)null))]);
        _possible.ExceptWith(removed);
        _certain.UnionWith(added);
        _hasSaved = true;
    }
}
