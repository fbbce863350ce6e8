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
        _ => new OAuthBearerClient(async cancellation =>
        {
            try
            {
                OAuthBearerToken token = await options.TokenProvider!(cancellation);
                return (token.Value, token.Extensions);
            }
            catch (Exception error) when (error is not (SaslException or OperationCanceledException or IOException))
            {
                throw new SaslException($"SaslOptions.TokenProvider failed: {error.Message}");
            }
        }),
    };
}
