namespace KRaftSharp.Protocol;

/// <summary>Parts of the client's error messages, for causes that have no error code of their own. The CLI looks for
/// these texts in a message to choose its hint, so both sides take them from here.</summary>
public static class KnownCauses
{
    public const string UnknownHost = "the host name cannot be resolved";
    public const string Tls = ": TLS: ";
    public const string HttpPort = "this is an HTTP port";
    public const string NoLeader = "the partition has no leader";
    public const string SetSecurity = "; set security.protocol";
    public const string InvalidUrl = "Invalid url in bootstrap.servers";
}
