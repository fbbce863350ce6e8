using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.Stories;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Quorum;

/// <summary>A machine that runs nothing but a replica of the metadata log.</summary>
internal sealed class QuorumMachine(SimWorld world, int id, QuorumSetup setup, QuorumModel model)
    : SimMachine(world, id)
{
    public const int Port = 9093;
    private const string Directory = "/data";
    private RaftDriver? _driver;
    private RaftView? _view;
    private (VoterSet? Set, int[] Ids) _voters = (null, []);

    public QuorumScript? Story { get; private set; }

    /// <summary>True once this node has received a commit, in any life.</summary>
    public bool HasHadRecords { get => field || Story?.NextOffset > 0; private set; }

    public bool IsOld => Id == setup.OldVoterId;

    public int CommittedCount { get; private set; }

    /// <summary>The quorum state; the same instance while it is unchanged.</summary>
    public RaftView? View => _driver is { } driver && Story is not null
        ? _view = RaftView.Of(driver, Id, Life, _view)
        : null;

    /// <summary>A description for failure messages.</summary>
    public string State => Story is null
        ? $"node {Id} is down"
        : $"{View}, was handed {Story.NextOffset}, heard of {Story.Leader}";

    /// <summary>The voters according to this node's log.</summary>
    public IReadOnlyList<int> VoterIds
    {
        get
        {
            VoterSet? voters = _driver?.Voters;
            if (!ReferenceEquals(voters, _voters.Set))
            {
                _voters = (voters, voters is null ? [] : [.. voters.All.Select(voter => voter.Id)]);
            }

            return _voters.Ids;
        }
    }

    /// <summary>Sends this node a request to add or remove a voter, and ignores the response.</summary>
    public void ChangeVoters(int id, bool isAddition)
    {
        if (_driver is not { } driver)
        {
            return;
        }

        ReplicaKey key = setup.KeyOf(id);
        if (isAddition)
        {
            AddRaftVoterRequest add = new()
            {
                ClusterId = QuorumSetup.ClusterId,
                VoterId = id,
                VoterDirectoryId = key.DirectoryId,
            };
            add.Listeners.AddRange(QuorumSetup.ListenersOf(id).Select(own => new AddRaftVoterRequest.Listener
            {
                Name = own.Name,
                Host = own.Host,
                Port = (ushort)own.Port,
            }));
            driver.Handle(add, 1, (response, _) => Say($"add {id}", ((AddRaftVoterResponse)response).ErrorCode));
        }
        else if (driver.Voters.Count > setup.FewestVoters)
        {
            RemoveRaftVoterRequest remove = new()
            {
                ClusterId = QuorumSetup.ClusterId,
                VoterId = id,
                VoterDirectoryId = key.DirectoryId,
            };
            driver.Handle(
                remove, 0, (response, _) => Say($"remove {id}", ((RemoveRaftVoterResponse)response).ErrorCode));
        }
    }

    /// <summary>Appends records if this node is the leader.</summary>
    public bool TryAppend(IReadOnlyList<VersionedRecord> records, bool atomic) =>
        Story is { LeadingEpoch: >= 0 and var epoch } && _driver!.TryAppend(epoch, records, atomic) is not null;

    public void Resign()
    {
        if (Story is { LeadingEpoch: >= 0 and var epoch })
        {
            World.Tell(StoryEventKind.Note, $"node {Id}", "asked to resign");
            _driver!.Resign(epoch);
        }
    }

    protected override void Launch(SimProcess process)
    {
        process.Storage.CreateDurably(Directory);
        if (setup.IsDynamic && !process.Storage.DirectoryExists(Directory + "/__cluster_metadata-0"))
        {
            BootstrapFile.Write(
                process.Storage, Directory, [], setup.FirstVoters.Contains(Id) ? setup.FirstVoters : null,
                kraftVersion: 1, process.Time);
        }

        var driver = new RaftDriver(
            setup.OptionsOf(Id),
            process.Storage,
            Directory,
            OldVoter.TransportOf(process, Id, setup.OldVoterId),
            process.Time,
            process.Rng,
            new SimLogger(World, this, "Raft"))
        {
            Faulted = OnFault,
        };
        _driver = driver;
        _ = Guard(StartAsync(driver, process));
    }

    protected override Task ShutdownAsync() => _driver?.ShutdownAsync() ?? Task.CompletedTask;

    protected override void Forget()
    {
        HasHadRecords |= Story?.NextOffset > 0;
        _driver = null;
        Story = null;
    }

    private async Task StartAsync(RaftDriver driver, SimProcess process)
    {
        await driver.StartAsync();
        Story = new QuorumScript(World, model, driver, Id)
        {
            Committed = names => CommittedCount += names.Count,
        };
        driver.Register(Story);
        process.Host.Listeners[Port] = new ApiListener((request, version, respond) =>
        {
            if (request is ApiVersionsRequest)
            {
                respond(Versions());
                return;
            }

            driver.Handle(request, version, (response, buffer) =>
            {
                respond(response);
                buffer?.Dispose();
            });
        });
    }

    private static ApiVersionsResponse Versions()
    {
        ApiVersionsResponse response = new();
        response.SupportedFeatures.Add(new ApiVersionsResponse.SupportedFeatureKey
        {
            Name = "kraft.version",
            MaxVersion = 1,
        });
        return response;
    }

    private void Say(string what, ErrorCode error) => World.Say($"node {Id}", $"{what}: {error}");
}
