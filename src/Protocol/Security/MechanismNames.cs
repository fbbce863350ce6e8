namespace KRaftSharp.Protocol.Security;

/// <summary>The names of SASL mechanisms in configs and requests. <see cref="ScramAlgorithm"/> has SCRAM's.</summary>
public static class MechanismNames
{
    public const string Plain = "PLAIN";
    public const string OAuthBearer = "OAUTHBEARER";
    public const string Gssapi = "GSSAPI";
}
