using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes that describe the metadata quorum and change its voters (KIP-595, KIP-853).</summary>
internal sealed class QuorumRoutes(AdminServices services)
{
    private const int TimeoutMs = 30_000;

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/quorum", Right.DescribeCluster,
            "The quorum as its leader sees it: epoch, high watermark, each voter's and observer's lag.",
            async _ => AdminResponse.Ok(await QuorumCalls.DescribeAsync(services.Kafka), AdminJson.Default.QuorumData))
        { Response = AdminJson.Default.QuorumData },
        new("POST", "/v1/quorum/voters", Right.AlterCluster, "Adds a voter (KIP-853).", AddAsync)
        { Body = AdminJson.Default.AddVoterBody, Success = 204, Query = [AdminQuery.DryRun] },
        new("DELETE", "/v1/quorum/voters/{voter_id}", Right.AlterCluster, "Removes a voter (KIP-853).", RemoveAsync)
        {
            Success = 204,
            Query = [AdminQuery.DryRun, new AdminQuery("directory_id", "string", "The voter's directory id.")],
        },
    ];

    private async ValueTask<AdminResponse> AddAsync(AdminCall call)
    {
        AddVoterBody body = await call.ReadAsync(AdminJson.Default.AddVoterBody);
        AddRaftVoterRequest request = new()
        {
            ClusterId = services.ClusterId,
            TimeoutMs = TimeoutMs,
            VoterId = body.VoterId,
            VoterDirectoryId = ParseUuid(body.DirectoryId),
        };
        foreach (VoterEndpointBody endpoint in body.Endpoints)
        {
            request.Listeners.Add(new AddRaftVoterRequest.Listener
            {
                Name = endpoint.Name,
                Host = endpoint.Host,
                Port = (ushort)endpoint.Port,
            });
        }

        QuorumData quorum = await DescribeDynamicAsync(call);
        VoterEndpointBody controller = CheckCandidate(quorum, request.VoterDirectoryId, body);
        if (!call.IsDryRun)
        {
            await services.Kafka.ChangeAsync(request, (AddRaftVoterResponse response) =>
                (response.ErrorCode, response.ErrorMessage));
        }
        else if (await services.Watch.ProbeControllerAsync(new(body.VoterId, controller.Host, controller.Port))
            is { } lost)
        {
            // In a real change, the leader calls the new voter first, and gives up with this error. The dry run does
            // the same.
            throw AdminHttpException.Of(
                ErrorCode.RequestTimedOut, $"Node {lost.Node} at {controller.Host}:{controller.Port} {lost.Cause}");
        }
        else
        {
            await CheckMajorityAsync([.. KeysOf(quorum.Voters), (body.VoterId, request.VoterDirectoryId.ToString())]);
        }

        return AdminResponse.NoContent;
    }

    /// <summary>Checks that a node can become a voter. Returns the endpoint at which the leader will call it.</summary>
    private VoterEndpointBody CheckCandidate(QuorumData quorum, Uuid directory, AddVoterBody body)
    {
        if (quorum.Voters.Any(voter => voter.Id == body.VoterId))
        {
            throw AdminHttpException.Of(ErrorCode.DuplicateVoter, $"Node {body.VoterId} is already a voter");
        }

        if (directory.IsZero || !quorum.Observers.Any(
            one => one.Id == body.VoterId && one.DirectoryId == directory.ToString() && one.LastCaughtUpMs is not null))
        {
            throw AdminHttpException.BadRequest(
                $"Node {body.VoterId} with directory {body.DirectoryId} is not an observer that has caught up");
        }

        if (services.Node.Image.Cluster.VoterRefusal(body.VoterId) is { } refusal)
        {
            throw AdminHttpException.Of(ErrorCode.InvalidRequest, refusal);
        }

        string listener = services.Node.Config.ControllerListenerNames[0];
        return body.Endpoints.FirstOrDefault(one => one.Name.Equals(listener, StringComparison.OrdinalIgnoreCase))
            is { Host.Length: > 0, Port: > 0 and <= ushort.MaxValue } endpoint
            ? endpoint
            : throw AdminHttpException.BadRequest($"The endpoints must have a host and a port for {listener}");
    }

    private async ValueTask<AdminResponse> RemoveAsync(AdminCall call)
    {
        int voter = call.RouteInt("voter_id");
        Uuid given = call.Query("directory_id") is { } text ? ParseUuid(text) : default;
        QuorumData quorum = await DescribeDynamicAsync(call);
        Uuid directory = ParseUuid(quorum.Voters.FirstOrDefault(replica => replica.Id == voter)?.DirectoryId
            ?? throw AdminHttpException.NotFound($"Node {voter} is not a voter"));
        if (!given.IsZero && given != directory)
        {
            throw AdminHttpException.Of(
                ErrorCode.VoterNotFound, $"Voter {voter} has the directory id {directory}, not {given}");
        }

        if (quorum.Voters.Count == 1)
        {
            throw AdminHttpException.Of(ErrorCode.VoterNotFound, $"Node {voter} is the only voter. Add another first");
        }

        if (!call.IsDryRun)
        {
            RemoveRaftVoterRequest request = new()
            {
                ClusterId = services.ClusterId,
                VoterId = voter,
                VoterDirectoryId = directory,
            };
            await services.Kafka.ChangeAsync(request, (RemoveRaftVoterResponse response) =>
                (response.ErrorCode, response.ErrorMessage));
        }
        else
        {
            await CheckMajorityAsync([.. KeysOf(quorum.Voters).Where(key => key.Id != voter)]);
        }

        return AdminResponse.NoContent;
    }

    /// <summary>Checks for a dry run that a majority of the voters after the change is fetching, as the leader does
    /// before a real change.</summary>
    private async Task CheckMajorityAsync((int Id, string DirectoryId)[] voters)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(VoterMajority.WaitMs), services.Time);
        QuorumData quorum = await QuorumCalls.DescribeAsync(services.Kafka);
        QuorumReplicaData[] replicas = [.. quorum.Voters, .. quorum.Observers];

        // The fetch times come from the leader's clock, so the newest of them stands for the present. The leader can
        // hold a fetch for up to a third of the wait, so a voter that has just died can still appear to fetch early in
        // the wait. Count only the fetches in the last three fifths.
        long? sinceMs = replicas.Max(replica => replica.LastFetchMs) - (VoterMajority.WaitMs * 3 / 5);
        int[] missing =
            [.. voters.Except(KeysOf(replicas.Where(replica => replica.LastFetchMs > sinceMs))).Select(key => key.Id)];
        if (VoterMajority.Refusal(voters.Length, missing) is { } refusal)
        {
            throw AdminHttpException.Of(ErrorCode.InvalidRequest, refusal);
        }
    }

    private static IEnumerable<(int Id, string DirectoryId)> KeysOf(IEnumerable<QuorumReplicaData> replicas) =>
        replicas.Select(replica => (replica.Id, replica.DirectoryId));

    private async Task<QuorumData> DescribeDynamicAsync(AdminCall call)
    {
        QuorumData quorum = await QuorumCalls.DescribeAsync(services.Kafka);
        call.ConfirmSeen(
            "The voters have changed since the preview", KeysOf(quorum.Voters).Select(key => key.ToString()));
        return services.Node.Quorum.KRaftVersion > 0 ? quorum : throw AdminHttpException.BadRequest(
            "The quorum is static: controller.quorum.voters names its voters. To change them, upgrade the feature "
            + "kraft.version to 1 first");
    }

    private static Uuid ParseUuid(string text) => Uuid.TryParse(text, out Uuid id)
        ? id
        : throw AdminHttpException.BadRequest($"Invalid directory id {text}: expected 22 base64 characters");
}
