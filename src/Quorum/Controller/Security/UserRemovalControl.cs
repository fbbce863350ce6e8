using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Security;

/// <summary>Removes the SCRAM credentials and the delegation tokens of a user in one decision.</summary>
/// <remarks>
/// <para>The user's open connections outlive the removal until the brokers have read it. Over one of them, the user
/// could create a new token and log in again with that. So the controller also bars the user from new tokens for five
/// minutes, in which the brokers close those connections.</para>
/// <para>The bar is not in the metadata, so a newly elected controller does not know it. To cover that case, the sender
/// repeats its request after the connections are closed. See docs/internals/protocol.md.</para>
/// </remarks>
internal sealed class UserRemovalControl(ControllerState state)
{
    /// <summary>The duration of a bar. It is longer than a broker keeps a forwarded request, and longer than the sender
    /// needs to reach all brokers.</summary>
    public const long BarMs = 300_000;

    // The number of SASL_PLAINTEXT among the security protocols. SASL_SSL follows it.
    private const short FirstSaslProtocol = 2;

    private readonly Dictionary<string, (string User, long EndMs)> _barred = new(StringComparer.Ordinal);

    /// <summary>True for a principal that was removed a moment ago and has not received a new password.</summary>
    public bool IsBarred(string principal) => _barred.TryGetValue(principal, out (string User, long EndMs) bar)
        && state.MonotonicMs() < bar.EndMs && !CredentialsOf(bar.User).Any();

    /// <param name="nextOffset">The offset of the next record.</param>
    public ControllerDecision Remove(UserRemovalData request, string caller, long nextOffset)
    {
        (string user, string principal) = (request.User, $"User:{request.User}");
        AlterUserScramCredentialsResponse response = new() { Results = [new() { User = user }] };
        if (principal == caller)
        {
            // The caller's connections would close before the removal is complete.
            response.Results[0].ErrorCode = ErrorCode.InvalidRequest;
            response.Results[0].ErrorMessage = $"User {user} cannot remove itself. Authenticate as another user";
            return ControllerDecision.ResponseOnly(response);
        }

        UserRemovalData found = Describe(user, principal);
        List<VersionedRecord> records = [];
        if (!request.IsDryRun)
        {
            records.AddRange(CredentialsOf(user).Select(algorithm => new VersionedRecord(
                new RemoveUserScramCredentialRecord { Name = user, Mechanism = algorithm.Number }, 0)));
            records.AddRange(found.TokenIds.Select(DelegationTokenControl.Removal));
            Bar(user, principal);
        }

        found.MetadataOffset = records.Count > 0 ? nextOffset + records.Count : state.Image.Provenance.EndOffset;
        response.UnknownTags = OwnMessages.UserRemoval.ToFields(found);
        return new ControllerDecision(records, response, IsAtomic: false);
    }

    /// <summary>Returns the records that must accompany the deletion of one credential. If it is the user's last, they
    /// remove the user's tokens.</summary>
    public IEnumerable<VersionedRecord> OnDeletion(string user)
    {
        if (CredentialsOf(user).Count() > 1)
        {
            return [];
        }

        string principal = $"User:{user}";
        Bar(user, principal);
        return TokensOf(principal)[true].Select(DelegationTokenControl.Removal);
    }

    // The key is true for the tokens that end with the user. Those include the tokens that the user has requested for
    // another owner, because the user has received their secrets too.
    private ILookup<bool, string> TokensOf(string principal) => state.Image.DelegationTokens.Tokens.Values
        .Where(token => token.Involves(principal))
        .ToLookup(token => token.Owner == principal || token.Requester == principal, token => token.TokenId);

    private UserRemovalData Describe(string user, string principal)
    {
        MetadataImage image = state.Image;
        ILookup<bool, string> tokens = TokensOf(principal);
        return new UserRemovalData
        {
            User = user,
            Mechanisms = [.. CredentialsOf(user).Select(algorithm => algorithm.Name)],
            TokenIds = [.. tokens[true]],
            RenewableTokenIds = [.. tokens[false]],
            Acls = image.Acls.Entries.Values.Count(acl => acl.Principal == principal),
            BrokerIds = [.. image.Cluster.Brokers.Keys],
            SaslControllerIds =
            [
                .. from controller in image.Cluster.Controllers.Values
                   where image.Cluster.Broker(controller.Id) is null
                       && controller.Listeners.Values.Any(listener => listener.SecurityProtocol >= FirstSaslProtocol)
                   select controller.Id,
            ],
        };
    }

    private IEnumerable<ScramAlgorithm> CredentialsOf(string user) =>
        new[] { ScramAlgorithm.Sha256, ScramAlgorithm.Sha512 }
            .Where(algorithm => state.Image.Scram.Credentials.ContainsKey((algorithm.Number, user)));

    private void Bar(string user, string principal)
    {
        long nowMs = state.MonotonicMs();
        foreach (string ended in _barred.Where(bar => bar.Value.EndMs <= nowMs).Select(bar => bar.Key).ToList())
        {
            _barred.Remove(ended);
        }

        _barred[principal] = (user, nowMs + BarMs);
    }
}
