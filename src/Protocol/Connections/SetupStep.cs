namespace KRaftSharp.Protocol.Connections;

/// <summary>The steps that make a connection ready for requests, in their order.</summary>
public enum SetupStep
{
    Lookup,
    Connect,
    Tls,
    Versions,
    Login,
}
