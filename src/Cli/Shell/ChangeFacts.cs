using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli;

/// <summary>Reads the cluster's state, from which a command works out the warnings about its change (see
/// <c>Confirmation</c>). If the user may not read a part, it counts as unknown, and the command goes on: the change
/// itself then succeeds, or names the missing permission.</summary>
internal sealed class ChangeFacts(ToolContext context, KafkaAdmin admin, CancellationToken cancellation)
{
    /// <summary>Returns null if the cluster does not allow or know the request.</summary>
    public static async Task<T?> TryAsync<T>(Task<T> read)
        where T : class?
    {
        try
        {
            return await read;
        }
        catch (KafkaException error) when (error.Code is ErrorCode.ClusterAuthorizationFailed
            or ErrorCode.SecurityDisabled or ErrorCode.UnsupportedVersion)
        {
            return null;
        }
    }

    /// <param name="keys">The broker keys that the command sets.</param>
    public async Task<NodeFacts> NodeAsync(params string[] keys) =>
        await AskNodeAsync(admin, keys, cancellation) ?? new NodeFacts(OwnPrincipal());

    /// <summary>
    /// Asks a broker for its facts about the caller and the keys. Returns null if the broker does not tell them, as
    /// with Apache Kafka.
    /// </summary>
    /// <param name="keys">The broker keys that the command sets.</param>
    public static async Task<NodeFacts?> AskNodeAsync(KafkaAdmin admin, string[] keys, CancellationToken cancellation)
    {
        ActivityQuery query = new() { FactsWithKeys = keys };
        DescribeClusterRequest request = new()
        {
            UnknownTags = OwnMessages.ClusterActivity.ToFields(
                JsonSerializer.SerializeToUtf8Bytes(query, ActivityJson.Default.ActivityQuery)),
        };
        byte[]? json = await TryAsync(admin.Users.Calls.AnyAsync(
            request,
            (DescribeClusterResponse response) =>
                Outcome.Of(OwnMessages.ClusterActivity.Response.Read(response.UnknownTags)),
            cancellation));
        return json is null ? null : JsonSerializer.Deserialize(json, ActivityJson.Default.NodeFacts);
    }

    /// <summary>Returns null if the ACLs cannot be read.</summary>
    public async Task<AclEffects?> AclsAsync() =>
        await TryAsync(admin.Acls.DescribeAsync(new(), cancellation)) is { } stored
            ? new AclEffects(stored, await NodeAsync())
            : null;

    /// <summary>Returns the ids of the groups whose coordinators respond.</summary>
    public async Task<string[]> GroupsAsync() =>
        [.. (await admin.Groups.ListAvailableAsync(cancellation: cancellation)).Select(group => group.Id)];

    /// <summary>
    /// For a request that has found nothing in a group: warns the user if the group does not exist at all.
    /// </summary>
    public async Task ExplainMissAsync(string group) =>
        Confirmation.Tell(context, GroupEffects.OfMiss(group, await GroupsAsync()));

    // Only the broker knows how it maps a certificate, a ticket or a token to a principal.
    private string? OwnPrincipal() => context.Config(warns: false).Build(AdminOptions.FromProperties) switch
    {
        { UsesSasl: false, UsesTls: false } => "User:ANONYMOUS",
        {
            UsesSasl: true,
            Sasl:
            {
                Mechanism: SaslMechanism.Plain or SaslMechanism.ScramSha256 or SaslMechanism.ScramSha512,
                IsDelegationToken: false,
            } login,
        } => $"User:{login.UserName}",
        _ => null,
    };
}
