using System.Net.Security;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Broker.Network.Logins;

/// <summary>The TLS and SASL of a listener that is not plaintext. Thread-safe.</summary>
internal interface IListenerSecurity
{
    ListenerProtocol Protocol { get; }

    LoginLimits Limits { get; }

    /// <summary>True if any client can log in as any user with OAUTHBEARER.</summary>
    bool AcceptsUnsignedTokens { get; }

    /// <summary>Runs the TLS handshake. On an SSL listener, a client certificate sets the principal.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The client is rejected.</exception>
    Task AcceptTlsAsync(SslStream stream, ConnectionContext connection);

    /// <summary>Returns null if the listener does not use SASL.</summary>
    ISaslSession? NewSession(ConnectionContext connection, RequestProcessor processor, AuthenticationCounts counts);
}
