namespace KRaftSharp.Broker.Network.Logins;

/// <summary>The login counters of one listener. Written with <see cref="Interlocked"/>.</summary>
internal sealed class AuthenticationCounts
{
    public long Successful;
    public long Failed;

    /// <summary>Logins of clients that are too old to learn the session lifetime.</summary>
    public long SuccessfulWithoutReauthentication;
    public long Reauthenticated;
    public long FailedReauthentications;
    public long Expired;
}
