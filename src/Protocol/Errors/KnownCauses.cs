namespace KRaftSharp.Protocol;

/// <summary>The words for causes without an error code of their own. The CLI chooses its hints by them.</summary>
public static class KnownCauses
{
    public const string UnknownHost = "the host name cannot be resolved";
    public const string Tls = ": TLS: ";
    public const string HttpPort = "this is an HTTP port";
    public const string NoLeader = "the partition has no leader";
    public const string SetSecurity = "; set security.protocol";
    public const string InvalidUrl = "Invalid url in bootstrap.servers";
}
