namespace KRaftSharp.Protocol.Security;

/// <summary>The one identity with which the clients of a process log in. Thread-safe.</summary>
/// <remarks>The Kerberos library takes it from variables of the process, so a second identity would replace that of
/// the first client at its next connection.</remarks>
internal sealed class KerberosIdentity
{
    private const string Default = "the owner of the user's ticket cache";

    private string? _current;

    /// <param name="principal">Null or * for the first one in the table.</param>
    /// <exception cref="SecurityConfigException">The process has another identity.</exception>
    public void ClaimKeyTab(string path, string? principal) =>
        Claim(principal is null or "*" ? $"the first principal of {path}" : principal);

    /// <exception cref="SecurityConfigException">The process has another identity.</exception>
    public void ClaimTicketCache(string path) => Claim($"the owner of the ticket cache {path}");

    /// <summary>Records that a client has logged in. If no client has claimed an identity yet, the process keeps the
    /// owner of the user's ticket cache from now on, and a later claim fails.</summary>
    public void Keep() => Interlocked.CompareExchange(ref _current, Default, null);

    private void Claim(string identity)
    {
        if (Interlocked.CompareExchange(ref _current, identity, null) is { } first && first != identity)
        {
            throw new SecurityConfigException($"this process authenticates with Kerberos as {first}, and cannot "
                + $"also be {identity}; give all its clients one principal, or use a second process");
        }
    }
}
