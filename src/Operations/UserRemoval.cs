using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Operations;

/// <summary>Locks a user out of the cluster. It can be repeated until nothing is left.</summary>
/// <remarks>Unlike the deletion of a password, it also ends logins with other mechanisms, and asks each broker for
/// proof. The controller first removes the SCRAM credentials and the tokens. Then every broker closes the user's
/// connections and console sessions. Last, the controller is asked again, in case the user has made new credentials in
/// between. A user as which the nodes themselves log in is not removed. See docs/internals/protocol.md.</remarks>
public sealed class UserRemoval(IUserCluster cluster, string user)
{
    private const int MaxRounds = 3;

    private readonly RemovalFindings _findings = new(user);

    /// <exception cref="KafkaException">The user must not be removed, or the controller rejects the request.
    /// </exception>
    public async Task<RemovedUser> RunAsync(bool isDryRun)
    {
        UserRemovalData? removal = await CallControllerAsync(isDryRun: true);
        await CallBrokersAsync(removal, isDryRun: true);
        if (_findings.IsNodeLogin)
        {
            throw new KafkaException(
                ErrorCode.InvalidRequest, $"User {user} cannot be removed, because the nodes themselves use it");
        }

        removal = isDryRun ? removal : await CallControllerAsync(isDryRun: false);
        _findings.AddController(removal);
        if (removal is null)
        {
            _findings.AddMechanisms(await (isDryRun ? DescribeCredentialsAsync() : DeleteCredentialsAsync()));
        }

        if (!isDryRun)
        {
            await EndLoginsAsync(removal);
        }

        return _findings.ToResult(isDryRun);
    }

    /// <summary>Closes the user's connections and sessions on all brokers. Until they are closed, the user may have set
    /// a new password, and a newly elected controller does not know of the removal. So after each round the controller
    /// removes the credentials again, until it finds none.</summary>
    private async Task EndLoginsAsync(UserRemovalData? removal)
    {
        for (int round = 0; round < MaxRounds; round++)
        {
            await CallBrokersAsync(removal, isDryRun: false);
            removal = await CallControllerAsync(isDryRun: false);
            _findings.AddController(removal);
            if (removal is null or { Mechanisms: [], TokenIds: [] })
            {
                return;
            }
        }

        _findings.IsRecreated = true;
    }

    /// <summary>Returns null if the controller does not know the request.</summary>
    private Task<UserRemovalData?> CallControllerAsync(bool isDryRun) => cluster.CallControllerAsync(
        OwnRequests.UserRemoval(new() { User = user, IsDryRun = isDryRun }),
        (AlterUserScramCredentialsResponse response) =>
            ResultOf(response, ErrorCode.UnsupportedSaslMechanism, OwnMessages.UserRemoval.Read(response.UnknownTags)));

    // The caller's metadata lacks the brokers that do not have its listener. The controller's response names them too,
    // so that they are reported as not reached.
    private async Task CallBrokersAsync(UserRemovalData? removal, bool isDryRun)
    {
        int[] brokers = [.. (await cluster.ListBrokersAsync()).Union(removal?.BrokerIds ?? [])];
        UserLoginsData logins = new()
        {
            User = user,
            IsDryRun = isDryRun,
            MetadataOffset = removal?.MetadataOffset ?? 0,
        };
        _findings.AddBrokers(brokers, await Task.WhenAll(brokers.Select(broker => cluster.CallBrokerAsync(
            broker, OwnRequests.UserLogins(logins), (DescribeUserScramCredentialsResponse response) => Outcome.Of(
                response.ErrorCode, response.ErrorMessage,
                OwnMessages.UserLogins.Response.Read(response.UnknownTags))))));
    }

    private Task<List<string>> DescribeCredentialsAsync() => cluster.CallControllerAsync(
        new DescribeUserScramCredentialsRequest { Users = [new() { Name = user }] },
        (DescribeUserScramCredentialsResponse response) => Outcome.Of(
            response.ErrorCode, response.ErrorMessage,
            response.Results.SelectMany(result => result.CredentialInfos)
                .Select(credential => ScramAlgorithm.Find(credential.Mechanism)?.Name).OfType<string>().ToList()));

    // Each mechanism needs a request of its own, because one request may change only one credential of a user.
    private async Task<List<string>> DeleteCredentialsAsync()
    {
        List<string> deleted = [];
        foreach (ScramAlgorithm algorithm in new[] { ScramAlgorithm.Sha256, ScramAlgorithm.Sha512 })
        {
            AlterUserScramCredentialsRequest request = new()
            {
                Deletions = [new() { Name = user, Mechanism = algorithm.Number }],
            };
            if (await cluster.CallControllerAsync(request, (AlterUserScramCredentialsResponse response) =>
                ResultOf(response, ErrorCode.ResourceNotFound, response.Results[0].ErrorCode == ErrorCode.None)))
            {
                deleted.Add(algorithm.Name);
            }
        }

        return deleted;
    }

    private static Outcome<T> ResultOf<T>(AlterUserScramCredentialsResponse response, ErrorCode expected, T value) =>
        response.Results[0].ErrorCode == expected
            ? Outcome.Of(value)
            : Outcome.Of(response.Results[0].ErrorCode, response.Results[0].ErrorMessage, value);
}
