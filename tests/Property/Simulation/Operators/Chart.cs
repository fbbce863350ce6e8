using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Property.Simulation.Network;

namespace KRaftSharp.Tests.Property.Simulation.Operators;

/// <summary>The configuration that each node reads at its start. As in a Helm chart, a dynamic voter formats a new
/// volume with the same initial controllers.</summary>
internal sealed class Chart(int nodeCount, bool isDynamic, bool deletesOldRecords)
{
    private int _records;

    public bool IsDynamic => isDynamic;

    public int[] Voters { get; set; } = [.. Enumerable.Range(0, nodeCount)];

    /// <summary>Another port stands for other addresses.</summary>
    public int Port { get; set; } = 9093;

    /// <summary>True if each dynamic voter formats itself as the only one.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>True while the leader writes only no-op records.</summary>
    public bool IsIdle { get; set; }

    public VoterSet InitialControllers(int nodeId) =>
        new((IsStandalone ? [nodeId] : Voters).Select(id => OptionsOf(id).OwnVoter!.Value));

    public int NextRecord() => _records++;

    public RaftOptions OptionsOf(int id)
    {
        PeerEndpoint[] endpoints = [.. Voters.Select(voter => new PeerEndpoint(voter, SimNetwork.NameOf(voter), Port))];
        return new RaftOptions
        {
            NodeId = id,
            DirectoryId = new Uuid(7, id),
            ClusterId = "sim-cluster",
            Voters = isDynamic ? VoterSet.Empty : VoterSet.FromEndpoints(endpoints),
            BootstrapServers = isDynamic ? [.. endpoints.Select(endpoint => endpoint with { NodeId = -1 })] : [],
            OwnListeners = [new VoterListener("CONTROLLER", SimNetwork.NameOf(id), Port)],
            SegmentBytes = 2048,
            RetentionBytes = deletesOldRecords ? 4096 : -1,
        };
    }
}
