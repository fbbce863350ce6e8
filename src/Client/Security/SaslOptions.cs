namespace KRaftSharp.Client.Security;

/// <summary>The SASL mechanism and credentials of a client.</summary>
public sealed record SaslOptions
{
    /// <summary><c>sasl.mechanism</c>.</summary>
    public required SaslMechanism Mechanism { get; init; }

    /// <summary>The user name. Required for PLAIN and SCRAM.</summary>
    public string UserName { get; init; } = "";

    /// <summary>The password for PLAIN and SCRAM.</summary>
    public string Password { get; init; } = "";

    /// <summary><c>tokenauth</c> in <c>sasl.jaas.config</c>: for SCRAM, the user name is the id of a delegation token
    /// and the password is its HMAC in Base64 (KIP-48). Default: false.</summary>
    public bool IsDelegationToken { get; init; }

    /// <summary><c>sasl.kerberos.service.name</c>: the first part of the brokers' principal. Default: kafka.</summary>
    public string KerberosServiceName { get; init; } = "kafka";

    /// <summary>Returns a valid token. Required for OAUTHBEARER. It is called for every connection, so it should cache
    /// the token until it expires. The client retries after a timeout, a network error, an
    /// <see cref="IOException"/> and an HTTP status such as 429 or 503, also as the cause of another exception. Any
    /// other exception fails the login.</summary>
    public Func<CancellationToken, ValueTask<OAuthBearerToken>>? TokenProvider { get; init; }

    /// <summary>Returns the error for which the built-in <see cref="TokenProvider"/> is retrying, or null.</summary>
    internal Func<string?>? TokenError { get; init; }

    /// <summary>True if the tokens are signed with the AWS identity of this process.</summary>
    internal bool IsIam { get; init; }

    /// <summary>Returns a text without the password.</summary>
    public override string ToString() => $"{Mechanism} {UserName}";

    /// <exception cref="ArgumentException">An option that the mechanism requires is missing.</exception>
    internal void Validate()
    {
        if (Mechanism == SaslMechanism.OAuthBearer && TokenProvider is null)
        {
            throw new Configuration.KafkaConfigException(
                "SaslOptions.TokenProvider must be set for OAUTHBEARER, or sasl.oauthbearer.token.endpoint.url.");
        }

        if (IsDelegationToken && Mechanism is not (SaslMechanism.ScramSha256 or SaslMechanism.ScramSha512))
        {
            throw new Configuration.KafkaConfigException(
                "A delegation token needs the sasl.mechanism SCRAM-SHA-256 or SCRAM-SHA-512.");
        }

        if (Mechanism is not (SaslMechanism.OAuthBearer or SaslMechanism.Gssapi) && UserName.Length == 0)
        {
            throw new Configuration.KafkaConfigException(
                $"SaslOptions.UserName must be set for {SaslClients.NameOf(Mechanism)}, or sasl.username, or a "
                + "username in sasl.jaas.config.");
        }
    }
}
