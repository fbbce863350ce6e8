using KRaftSharp.Client;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Users;

/// <summary>Routes for SCRAM users (KIP-554).</summary>
internal sealed class UserRoutes(AdminServices services)
{
    private static readonly ScramAlgorithm[] Algorithms = [ScramAlgorithm.Sha256, ScramAlgorithm.Sha512];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/users", Right.DescribeCluster, "The SCRAM users with their mechanisms.", List)
        { Response = SecurityJson.Default.ListScramUserData },
        new("PUT", "/v1/users/{name}", Right.AlterCluster,
            "Creates a user or sets its password, by default for both SCRAM mechanisms.", SetAsync)
        { Body = SecurityJson.Default.PasswordBody, Success = 204, Query = [AdminQuery.DryRun] },
        new("DELETE", "/v1/users/{name}", Right.AlterCluster,
            "Deletes the credentials of a user. Its logins and tokens end with the last one. Its ACLs remain.",
            DeleteAsync)
        {
            Success = 204,
            Query =
            [
                AdminQuery.DryRun, EffectReview.Force,
                new("mechanism", "string", "SCRAM-SHA-256 or SCRAM-SHA-512 (default: both)."),
            ],
        },
        new("POST", "/v1/users/{name}:remove", Right.AlterCluster,
            "Deletes the credentials and tokens of a user, and ends its connections and sessions on all brokers. "
            + "The user is locked out only if failures is empty.", RemoveAsync)
        { Response = SecurityJson.Default.RemovedUser, Query = [AdminQuery.DryRun] },
    ];

    private ValueTask<AdminResponse> List(AdminCall call)
    {
        var users =
            from entry in services.Image.Scram.Credentials
            join algorithm in Algorithms on entry.Key.Mechanism equals algorithm.Number
            group new CredentialData(algorithm.Name, entry.Value.Iterations) by entry.Key.User into user
            select new ScramUserData(user.Key, [.. user]);
        return new(AdminResponse.Ok(
            users.OrderBy(user => user.Name, StringComparer.Ordinal).ToList(), SecurityJson.Default.ListScramUserData));
    }

    private async ValueTask<AdminResponse> SetAsync(AdminCall call)
    {
        PasswordBody body = await call.ReadAsync(SecurityJson.Default.PasswordBody);
        (string user, int iterations) = (call.Route("name"), body.Iterations ?? ScramAlgorithm.MinIterations);
        if (body.Password.Length == 0 || iterations is < ScramAlgorithm.MinIterations or > ScramAlgorithm.MaxIterations)
        {
            throw AdminHttpException.BadRequest(
                "The password must not be empty, and iterations must be from 4096 to 16384");
        }

        bool isNew = Algorithms.All(one => Find(services.Image, one, user) is null);
        services.Guards(call).ReviewPassword(user, isNew);

        // Send one request for each mechanism, because a request may change only one credential of a user.
        foreach (ScramAlgorithm algorithm in Named(body.Mechanism))
        {
            byte[] salt = ScramAlgorithm.NewSalt();
            AlterUserScramCredentialsRequest.ScramCredentialUpsertion change = new()
            {
                Name = user,
                Mechanism = algorithm.Number,
                Iterations = iterations,
                Salt = salt,
                SaltedPassword = algorithm.SaltPassword(body.Password, salt, iterations),
            };
            await AlterAsync(call, new() { Upsertions = [change] }, algorithm);
        }

        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> DeleteAsync(AdminCall call)
    {
        string user = call.Route("name");
        ScramAlgorithm[] found =
            [.. Named(call.Query("mechanism")).Where(one => Find(services.Image, one, user) is not null)];
        if (found.Length == 0)
        {
            throw AdminHttpException.NotFound($"User {user} has no such SCRAM credential");
        }

        services.Guards(call).ReviewDeletion(
            user, keepsOne: ScramAlgorithm.All.Except(found).Any(one => Find(services.Image, one, user) is not null));
        foreach (ScramAlgorithm one in found)
        {
            await AlterAsync(call, new() { Deletions = [new() { Name = user, Mechanism = one.Number }] }, one);
        }

        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> RemoveAsync(AdminCall call)
    {
        try
        {
            UserRemoval removal = new(new UserCalls(services.Kafka), call.Route("name"));
            return AdminResponse.Ok(await removal.RunAsync(call.IsDryRun), SecurityJson.Default.RemovedUser);
        }
        catch (KafkaException error)
        {
            throw AdminHttpException.Of(error.Code, error.Message);
        }
    }

    private async Task AlterAsync(AdminCall call, AlterUserScramCredentialsRequest request, ScramAlgorithm algorithm)
    {
        string user = call.Route("name");
        ScramCredential? before = Find(services.Image, algorithm, user);
        await services.Kafka.ChangeAsync(request, (AlterUserScramCredentialsResponse all) =>
            (all.Results[0].ErrorCode, all.Results[0].ErrorMessage), call.IsDryRun);
        if (!call.IsDryRun)
        {
            await services.WaitForAsync(image => Find(image, algorithm, user) == before ? null : image);
        }
    }

    private static ScramCredential? Find(MetadataImage image, ScramAlgorithm algorithm, string user) =>
        image.Scram.Credentials.TryGetValue((algorithm.Number, user), out ScramCredential? found) ? found : null;

    private static ScramAlgorithm[] Named(string? mechanism) => mechanism is null ? Algorithms :
    [
        ScramAlgorithm.Find(mechanism.ToUpperInvariant()) ?? throw AdminHttpException.BadRequest(
            $"mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512, not {mechanism}"),
    ];
}
