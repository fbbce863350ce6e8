using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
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

        if (call.IsDryRun)
        {
            DryRunCheck(await QuorumCalls.DescribeAsync(services.Kafka), body);
        }
        else
        {
            await services.Kafka.ChangeAsync(request, (AddRaftVoterResponse response) =>
                (response.ErrorCode, response.ErrorMessage));
        }

        return AdminResponse.NoContent;
    }

    /// <summary>Repeats the leader's check for a dry run: only an observer can become a voter.</summary>
    private static void DryRunCheck(QuorumData quorum, AddVoterBody body)
    {
        if (quorum.Voters.Any(voter => voter.Id == body.VoterId))
        {
            throw AdminHttpException.Of(ErrorCode.DuplicateVoter, $"Node {body.VoterId} is already a voter");
        }

        if (!quorum.Observers.Any(observer =>
            observer.Id == body.VoterId && observer.DirectoryId == body.DirectoryId))
        {
            throw AdminHttpException.BadRequest(
                $"Node {body.VoterId} with directory {body.DirectoryId} is not an observer of the quorum");
        }
    }

    private async ValueTask<AdminResponse> RemoveAsync(AdminCall call)
    {
        int voter = call.RouteInt("voter_id");
        Uuid directory = call.Query("directory_id") is { } text ? ParseUuid(text) : default;
        QuorumData quorum = await QuorumCalls.DescribeAsync(services.Kafka);
        QuorumReplicaData found = quorum.Voters.FirstOrDefault(replica => replica.Id == voter)
            ?? throw AdminHttpException.NotFound($"Node {voter} is not a voter");
        if (!call.IsDryRun)
        {
            RemoveRaftVoterRequest request = new()
            {
                ClusterId = services.ClusterId,
                VoterId = voter,
                VoterDirectoryId = directory == default ? ParseUuid(found.DirectoryId) : directory,
            };
            await services.Kafka.ChangeAsync(request, (RemoveRaftVoterResponse response) =>
                (response.ErrorCode, response.ErrorMessage));
        }

        return AdminResponse.NoContent;
    }

    private static Uuid ParseUuid(string text) => Uuid.TryParse(text, out Uuid id)
        ? id
        : throw AdminHttpException.BadRequest($"Invalid directory id {text}: expected 22 base64 characters");
}
