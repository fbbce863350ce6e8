using System.Net.Sockets;
using System.Security.Authentication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Network;

/// <summary>Classifies and describes connection errors.</summary>
internal static class ConnectionErrors
{
    /// <summary>True for a TLS or SASL failure, which a retry does not fix.</summary>
    public static bool IsAuthenticationError(Exception error) => error is SaslException or AuthenticationException;

    public static string Describe(Exception error, BrokerAddress address, TimeSpan timeout, string step) => error switch
    {
        OperationCanceledException =>
            $"{address}: no connection within {timeout.TotalSeconds:0.#} s, mostly spent on {step}",
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } =>
            $"{address}: {KnownCauses.UnknownHost} ({error.Message})",
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => $"{address}: Connection refused",
        OutOfMemoryException => $"{address}: this process has no memory left for a request or its response",
        SaslException => $"{address}: SASL: {error.Message}",
        AuthenticationException { InnerException: { } inner } =>
            $"{address}{KnownCauses.Tls}{error.Message} {inner.Message}",
        AuthenticationException => $"{address}{KnownCauses.Tls}{error.Message}",
        _ => $"{address}: {error.Message}",
    };
}
