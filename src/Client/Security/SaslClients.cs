using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Security;

/// <summary>Maps mechanism names and creates SASL clients.</summary>
internal static class SaslClients
{
    public static string NameOf(SaslMechanism mechanism) => mechanism switch
    {
        SaslMechanism.Plain => MechanismNames.Plain,
        SaslMechanism.ScramSha256 => ScramAlgorithm.Sha256.Name,
        SaslMechanism.ScramSha512 => ScramAlgorithm.Sha512.Name,
        SaslMechanism.Gssapi => MechanismNames.Gssapi,
        _ => MechanismNames.OAuthBearer,
    };

    public static SaslMechanism? Find(string name) =>
        Array.FindAll(Enum.GetValues<SaslMechanism>(), one => NameOf(one) == name) is [var found] ? found : null;

    public static ISaslClient Create(SaslOptions options, string host) => options.Mechanism switch
    {
        SaslMechanism.Plain => new PlainClient(options.UserName, options.Password),
        SaslMechanism.ScramSha256 or SaslMechanism.ScramSha512 => new ScramClient(
            ScramAlgorithm.Find(NameOf(options.Mechanism))!, options.UserName, options.Password,
            options.IsDelegationToken),
        SaslMechanism.Gssapi => new GssapiClient(options.KerberosServiceName, host),
        _ => new OAuthBearerClient(cancellation => TokenAsync(options, cancellation)),
    };

    private static async ValueTask<(string, IReadOnlyDictionary<string, string>?)> TokenAsync(
        SaslOptions options, CancellationToken cancellation)
    {
        try
        {
            // A provider that ignores the cancellation must not block the connection for good.
            OAuthBearerToken token =
                await options.TokenProvider!(cancellation).AsTask().WaitAsync(cancellation).NoContext();
            return (token.Value, token.Extensions);
        }
        catch (Exception error) when (
            error is not (SaslException or TokenUnavailableException) && !cancellation.IsCancellationRequested)
        {
            string message = $"SaslOptions.TokenProvider failed: {error.Message}";
            throw ProviderError.Of(error).IsFinal ? new SaslException(message) : new TokenUnavailableException(message);
        }
    }
}
