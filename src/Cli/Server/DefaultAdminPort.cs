using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Cli.Server;

/// <summary>Keeps a node without a config startable on a machine where another program uses port 8080.</summary>
internal static class DefaultAdminPort
{
    /// <summary>Returns the loopback URL, with a free port if its own port is in use.</summary>
    public static string OrFree(string url)
    {
        Uri wanted = new(url);
        int port = LocalPorts.TryFind(wanted.Port) ?? LocalPorts.TryFind(0) ?? wanted.Port;
        return $"{wanted.Scheme}://{wanted.Host}:{port}";
    }
}
