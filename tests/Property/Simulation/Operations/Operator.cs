using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Network;

namespace KRaftSharp.Tests.Property.Simulation.Operations;

/// <summary>Performs operator tasks one at a time under load: removes and adds voters (KIP-853), detaches and restores
/// disks (KIP-112), and changes metadata.version (KIP-584).</summary>
internal sealed class Operator(
    SimClient client, ClusterView view, ClusterSetup setup, IReadOnlyList<ClusterMachine> machines,
    ClientHistory history, Func<bool> isRecovering)
{
    private readonly HashSet<short> _levels = [OperatorFeatures.HighestLevel];
    private short _level = OperatorFeatures.HighestLevel;

    public bool ForgetsVoters { get; init; }

    public bool IsStopping { get; set; }

    public bool IsDone { get; private set; }

    public string State { get; private set; } = "idle";

    public async Task RunAsync()
    {
        // Enable dynamic voters. This fails until every voter has reported its directory id.
        await UntilDoneAsync(
            "kraft.version 1", () => OperatorFeatures.Change(KnownFeatures.KRaftVersion, 1, isDowngrade: false),
            OperatorFeatures.ResultOf, ErrorCode.None, mayPass: ErrorCode.InvalidUpdateVersion);
        while (!IsStopping)
        {
            switch (client.Rng.Below(3))
            {
                case 0:
                    await ReplaceVoterAsync(client.Rng.Below(machines.Count));
                    break;
                case 1:
                    await TakeDiskAsync(machines[client.Rng.Below(machines.Count)]);
                    break;
                default:
                    await ChangeVersionAsync();
                    break;
            }

            State = "idle";
            await client.WaitAsync(50, 1500);
        }

        // Let the last change reach the other nodes.
        await client.WaitAsync(1000, 1000);
        IsDone = true;
    }

    /// <summary>Returns the differences between the acknowledged changes and the final state.</summary>
    public IEnumerable<(string Property, string What)> Broken()
    {
        // A timed-out request can be executed late and undo a newer one.
        bool mayBeUndone = client.World.Struck.Count > 0;
        foreach (ClusterMachine machine in machines)
        {
            IQuorum quorum = machine.Node!.Quorum;
            if (quorum.KRaftVersion != 1 || quorum.Voters.Count < machines.Count - (mayBeUndone ? 1 : 0))
            {
                yield return ("a voter that was added votes", $"node {machine.Id}: {quorum.Voters}");
            }

            BrokerRegistration broker = machine.Image!.Cluster.Broker(machine.Id)!;
            if (broker.Directories.Length != 2)
            {
                yield return ("a disk that is back is used", $"node {machine.Id}: {broker}");
            }
        }

        short level = OperatorFeatures.LevelOf(machines[0].Image!);
        if (mayBeUndone ? !_levels.Contains(level) : level != _level)
        {
            yield return ("metadata.version is what it was set to", $"{level}, not {_level}");
        }
    }

    private async Task ReplaceVoterAsync(int id)
    {
        await UntilDoneAsync(
            $"remove voter {id}",
            () => new RemoveRaftVoterRequest
            {
                ClusterId = setup.ClusterId,
                VoterId = id,
                VoterDirectoryId = setup.DirectoryIdOf(id),
            },
            result => result is RemoveRaftVoterResponse response ? response.ErrorCode : null, ErrorCode.VoterNotFound,
            mayPass: ErrorCode.InvalidRequest);
        await client.WaitAsync(0, 1500);
        if (ForgetsVoters)
        {
            return;
        }

        await UntilDoneAsync(
            $"add voter {id}",
            () => new AddRaftVoterRequest
            {
                ClusterId = setup.ClusterId,
                TimeoutMs = 2000,
                VoterId = id,
                VoterDirectoryId = setup.DirectoryIdOf(id),
                Listeners =
                [
                    new AddRaftVoterRequest.Listener
                    {
                        Name = "CONTROLLER",
                        Host = SimNetwork.NameOf(id),
                        Port = ClusterSetup.ControllerPort,
                    },
                ],
            },
            result => result is AddRaftVoterResponse response ? response.ErrorCode : null, ErrorCode.DuplicateVoter,
            mayPass: ErrorCode.InvalidRequest);
    }

    /// <summary>Detaches a disk, restores it and restarts the node, as Kafka requires. Waits while another node
    /// recovers from a power loss.</summary>
    private async Task TakeDiskAsync(ClusterMachine machine)
    {
        State = $"disk of node {machine.Id}";
        while (isRecovering())
        {
            await client.WaitAsync(20, 200);
        }

        client.Say($"takes {setup.SecondDirectory} of node {machine.Id} away");
        machine.Disk.Missing = setup.SecondDirectory;
        await client.WaitAsync(100, 3000);
        machine.Disk.Missing = null;
        machine.KillProcess();
        machine.Disk.HasFailed = false;
        client.Say($"gives {setup.SecondDirectory} of node {machine.Id} back");
        await client.WaitAsync(0, 300);
        machine.Start();
    }

    private async Task ChangeVersionAsync()
    {
        short level = (short)client.Rng.Between(OperatorFeatures.LowestLevel, OperatorFeatures.HighestLevel);
        bool isUpgrade = level < _level;
        _levels.Add(level);
        // Alternate between upgrade and downgrade, because a late request may have changed the level.
        await UntilDoneAsync(
            $"metadata.version {level}",
            () => OperatorFeatures.Change(MetadataVersion.FeatureName, level, isDowngrade: isUpgrade = !isUpgrade),
            OperatorFeatures.ResultOf, ErrorCode.None, mayPass: ErrorCode.InvalidUpdateVersion);
        _level = level;
    }

    /// <param name="what">A description for the timeline.</param>
    /// <param name="request">Builds the request for each attempt.</param>
    /// <param name="result">Extracts the error code; null without a response.</param>
    /// <param name="repeated">The error of a retry whose earlier attempt succeeded.</param>
    /// <param name="mayPass">An additional error to retry.</param>
    private async Task UntilDoneAsync(
        string what, Func<IApiMessage> request, Func<IApiMessage?, ErrorCode?> result, ErrorCode repeated,
        ErrorCode? mayPass = null)
    {
        State = what;
        while (true)
        {
            IApiMessage message = request();
            ErrorCode? error = result(
                await client.CallAsync(view.AnyNode(), message, message.HighestVersion, "operator"));
            State = $"{what}, last answer {error?.ToString() ?? "none"}";
            if (error == ErrorCode.None || (error is not null && error == repeated))
            {
                client.Say($"{what}: done");
                return;
            }

            if (error is { } rejection && rejection != mayPass && !ErrorCodes.IsRetriable(rejection))
            {
                history.Anomalies.Add($"operator: {what} is answered {rejection}");
                return;
            }

            await client.WaitAsync(20, 300);
        }
    }
}
