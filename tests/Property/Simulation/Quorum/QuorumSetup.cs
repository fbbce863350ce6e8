using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Quorum;

/// <summary>The partly random configuration of a simulated quorum.</summary>
internal sealed class QuorumSetup
{
    public const string ClusterId = "sim-cluster";

    private readonly RaftOptions _options;

    public QuorumSetup(SimWorld world, int fewestVoters, bool mayHaveOldVoter)
    {
        Prng random = world.Rng.Fork();
        Count = world.Scenario.NodeCount;
        _options = new RaftOptions
        {
            NodeId = 0,
            DirectoryId = default,
            ClusterId = ClusterId,
            Voters = VoterSet.FromEndpoints(Enumerable.Range(0, Count)
                .Select(id => new PeerEndpoint(id, SimNetwork.NameOf(id), QuorumMachine.Port))),
            // Small enough that segments roll, logs are cut and snapshots are fetched within seconds.
            SegmentBytes = random.Between(1, 8) * 1024,
            RetentionBytes = random.Between(2, 40) * 1024,
            FetchMaxBytes = random.Between(1, 64) * 512,
            FetchSnapshotMaxBytes = random.Between(1, 16) * 256,
        };
        _directories = [.. Enumerable.Range(0, Count).Select(_ => random.NextUuid())];
        IsDynamic = random.Below(2) == 0;
        OldVoterId = mayHaveOldVoter && !IsDynamic && random.Below(2) == 0 ? random.Below(Count) : null;
        FewestVoters = fewestVoters;
        FirstVoters = new VoterSet(Enumerable.Range(0, IsDynamic ? Math.Max(Count - 1, fewestVoters) : 0).Select(id =>
            Voter.TryCreate(KeyOf(id), ListenersOf(id), _options.ControllerListenerName, 0, 1)!.Value));
    }

    private readonly Uuid[] _directories;

    public int Count { get; }

    /// <summary>The id of the <see cref="OldVoter"/>, if there is one.</summary>
    public int? OldVoterId { get; }

    /// <summary>The size below which no voter is removed.</summary>
    public int FewestVoters { get; }

    /// <summary>True if voters can change (KIP-853). All but the last node start as voters.</summary>
    public bool IsDynamic { get; }

    /// <summary>The voters in the bootstrap snapshot of a dynamic quorum.</summary>
    public VoterSet FirstVoters { get; }

    public ReplicaKey KeyOf(int id) => new(id, _directories[id]);

    public static IReadOnlyList<VoterListener> ListenersOf(int id) =>
        [new VoterListener("CONTROLLER", SimNetwork.NameOf(id), QuorumMachine.Port)];

    public RaftOptions OptionsOf(int id) => IsDynamic
        ? _options with
        {
            NodeId = id,
            DirectoryId = _directories[id],
            Voters = VoterSet.Empty,
            BootstrapServers = [.. _options.Voters.All.Select(voter => voter.Endpoint)],
            OwnListeners = ListenersOf(id),
        }
        : _options with { NodeId = id, DirectoryId = _directories[id] };
}
