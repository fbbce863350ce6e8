using KRaftSharp.Broker.Network;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>The server's result for one SASL message.</summary>
/// <param name="Principal">Set when the exchange has succeeded.</param>
/// <param name="ExpiresAtMs">The end of the credential's validity, in ms since the Unix epoch.</param>
/// <param name="IsToken">True for a delegation token.</param>
internal sealed record SaslResult(
    byte[] Token, string? Principal = null, long? ExpiresAtMs = null, bool IsToken = false)
{
    public static SaslResult OtherAuthorizationId { get; } =
        Failed("Authentication failed: Client requested an authorization id that is different from username");

    /// <summary>The principal that requested the delegation token.</summary>
    public string? TokenRequester { get; init; }

    /// <summary>Null for other mechanisms than SCRAM.</summary>
    public ScramLogin? ScramLogin { get; init; }

    /// <summary>Returns true if the credential has left the metadata since it was checked.</summary>
    public Func<bool>? IsRevoked { get; init; }

    /// <summary>Set if the login was checked against the users that the node had when it last stopped. The function
    /// returns null while the node is still catching up with the metadata log, and after that whether the user still
    /// has that credential.</summary>
    public Func<bool?>? IsConfirmed { get; init; }

    /// <summary>The message for the client when the exchange has failed.</summary>
    public string? Error { get; private init; }

    /// <summary>The cause of the error, for the log output only.</summary>
    public string? Detail { get; private init; }

    public static SaslResult Failed(string error, string? detail = null) =>
        new(Token: []) { Error = error, Detail = detail };
}
