using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol.Security;

/// <summary>Authenticates a connection with SaslHandshake and SaslAuthenticate (KIP-43, KIP-152).</summary>
public static class SaslLogin
{
    /// <param name="exchange">Sends a request with exclusive use of the connection, and returns the response.</param>
    /// <param name="client">Disposed at the end, if it is disposable.</param>
    /// <returns>The session lifetime in milliseconds; 0 for no limit (KIP-368).</returns>
    /// <exception cref="SaslException">Authentication failed.</exception>
    /// <exception cref="LoginLimitException">The broker takes no more logins for the moment.</exception>
    public static async Task<long> RunAsync(
        Func<IApiMessage, short, Task<IApiMessage>> exchange, NegotiatedVersions versions, ISaslClient client,
        CancellationToken cancellation)
    {
        using IDisposable? owned = client as IDisposable;

        // From version 1, SASL messages are wrapped in SaslAuthenticate requests.
        var offered = (SaslHandshakeResponse)await exchange(
            new SaslHandshakeRequest { Mechanism = client.Mechanism }, Choose(versions, ApiKey.SaslHandshake, 1));
        if (offered.ErrorCode != ErrorCode.None)
        {
            throw new SaslException(offered.Mechanisms.Count == 0
                ? $"this listener does not use SASL{KnownCauses.SetSecurity} to PLAINTEXT or SSL"
                : $"the broker does not enable {client.Mechanism}; set sasl.mechanism to one of "
                    + $"{string.Join(", ", offered.Mechanisms)}, or add it to the broker's sasl.enabled.mechanisms");
        }

        short version = Choose(versions, ApiKey.SaslAuthenticate, 0);
        long lifetimeMs = 0;
        for (byte[]? next = await client.BeginAsync(cancellation); next is not null;)
        {
            var response = (SaslAuthenticateResponse)await exchange(
                new SaslAuthenticateRequest { AuthBytes = next }, version);
            if (response.ErrorCode != ErrorCode.None)
            {
                string refusal = response.ErrorMessage ?? ErrorCodes.Message(response.ErrorCode);
                throw ErrorJudge.CanLoginPass(refusal) ? new LoginLimitException(refusal) : new SaslException(refusal);
            }

            lifetimeMs = response.SessionLifetimeMs;
            next = client.Continue(response.AuthBytes.Span);
        }

        return lifetimeMs;
    }

    private static short Choose(NegotiatedVersions versions, ApiKey key, short lowest) =>
        versions.TryChoose(key, lowest, short.MaxValue, out short version)
            ? version
            : throw new SaslException($"SASL is not possible here: {versions.Explain(key)}");
}
