using System.Net;

namespace KRaftSharp.Protocol.Connections;

/// <summary>The proxy of the environment, limited to HTTPS requests to other machines.</summary>
/// <remarks>A proxy would read plain HTTP with its credentials, and cannot reach this machine's loopback addresses.
/// </remarks>
public sealed class TunnelProxy : IWebProxy
{
    public ICredentials? Credentials
    {
        get => HttpClient.DefaultProxy.Credentials;
        set => throw new NotSupportedException("the credentials come from the environment");
    }

    public static bool Allows(Uri url) => url.Scheme == Uri.UriSchemeHttps && !url.IsLoopback;

    public bool IsBypassed(Uri host) => !Allows(host) || HttpClient.DefaultProxy.IsBypassed(host);

    public Uri? GetProxy(Uri destination) => HttpClient.DefaultProxy.GetProxy(destination);
}
