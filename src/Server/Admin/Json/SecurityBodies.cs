using System.Text.Json.Serialization;
using KRaftSharp.Operations;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>The HTTP response that tells the console who its user is, what that user may do, and how to log in. The
/// other records in this file are the bodies of the routes for ACLs, users, tokens and quotas.</summary>
/// <param name="Role">none, reader or admin, or user if the ACLs decide.</param>
/// <param name="AcceptsPassword">True when a password may be sent on this connection.</param>
/// <param name="AnyTopicOperations">WRITE and CREATE, each if it is allowed for at least one topic name.</param>
internal sealed record SessionData(
    string? Principal, string Role, string Method, bool LoginRequired, bool AcceptsPassword, bool AcceptsToken,
    bool Authorizer, IReadOnlyList<string> ClusterOperations, string? ClusterId, int Node, string? ClusterName,
    string? Version, bool HasTiering, IReadOnlyList<string> AnyTopicOperations);

/// <param name="Token">An admin token, instead of the other two.</param>
internal sealed record LoginBody(string? Username = null, string? Password = null, string? Token = null);

internal sealed record AclCheckData(bool Allowed);

/// <param name="Operations">Null for the operations of a producer or consumer.</param>
internal sealed record GrantBody(
    string Principal, IReadOnlyList<GrantResource> Resources, IReadOnlyList<string>? Operations = null,
    bool Producer = false, bool Consumer = false, string PatternType = "LITERAL", string Permission = "ALLOW",
    string Host = "*");

internal sealed record GrantResource(string Type, string Name);

internal sealed record GrantData(IReadOnlyList<AclBody> Acls, IReadOnlyList<string> Warnings);

internal sealed record ScramUserData(string Name, IReadOnlyList<CredentialData> Credentials);

internal sealed record CredentialData(string Mechanism, int Iterations);

internal sealed record PasswordBody(string Password, string? Mechanism = null, int? Iterations = null);

/// <param name="Hmac">The token's password. Only the response to its creation has it.</param>
internal sealed record TokenData(
    string TokenId, string Owner, string Requester, IReadOnlyList<string> Renewers, long IssueMs, long ExpiryMs,
    long MaxMs, string? Hmac);

internal sealed record TokenBody(
    string? Owner = null, IReadOnlyList<string>? Renewers = null, long? MaxLifetimeMs = null);

/// <param name="Entity">The name for each entity type; null for the default entity.</param>
/// <param name="Values">The quotas. In a change, null removes one.</param>
internal sealed record QuotaData(Dictionary<string, string?> Entity, Dictionary<string, double?> Values);

/// <summary>Source-generated serialization for the security routes.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SessionData))]
[JsonSerializable(typeof(LoginBody))]
[JsonSerializable(typeof(AclCheckData))]
[JsonSerializable(typeof(GrantBody))]
[JsonSerializable(typeof(GrantData))]
[JsonSerializable(typeof(List<ScramUserData>))]
[JsonSerializable(typeof(PasswordBody))]
[JsonSerializable(typeof(RemovedUser))]
[JsonSerializable(typeof(List<TokenData>))]
[JsonSerializable(typeof(TokenBody))]
[JsonSerializable(typeof(List<QuotaData>))]
internal sealed partial class SecurityJson : JsonSerializerContext;
