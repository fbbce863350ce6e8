using System.Text.RegularExpressions;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Configuration;

/// <summary>Reads the properties of Amazon MSK's IAM login. MSK accepts the same signature through its own mechanism,
/// AWS_MSK_IAM, and through OAUTHBEARER, on one port. So the client uses OAUTHBEARER for both.</summary>
internal static partial class IamLogin
{
    public const string Mechanism = "AWS_MSK_IAM";

    /// <summary>Creates the source of signed tokens for an AWS region; for null, the region comes from the environment.
    /// The client library has no AWS SDK, so the program that has it sets this property at its start.</summary>
    public static Func<string?, Func<CancellationToken, Task<string>>>? Signer { get; set; }

    public static bool IsHandler(string? name) =>
        name?.StartsWith("software.amazon.msk.auth.iam.", StringComparison.Ordinal) == true;

    public static SaslOptions Read(PropertyReader reader, JaasEntry entry)
    {
        if (entry.Options.Keys.FirstOrDefault(NamesIdentity) is { } option)
        {
            throw new KafkaConfigException(
                $"The option {option} of sasl.jaas.config is not supported. Give the process the variable AWS_PROFILE; "
                + "a profile can name a role with role_arn.");
        }

        Group region = BrokerName().Match(reader.Text("bootstrap.servers") ?? "").Groups[1];
        var sign = Signer?.Invoke(region.Success ? region.Value.ToLowerInvariant() : null)
            ?? throw new KafkaConfigException(
                "Only the program kraftsharp has Amazon MSK's IAM authentication built in. In code, use OAUTHBEARER, "
                + "and give SaslOptions.TokenProvider the tokens of AWS's signer library.");
        return new SaslOptions
        {
            Mechanism = SaslMechanism.OAuthBearer,
            TokenProvider = async cancellation => new OAuthBearerToken(await sign(cancellation).NoContext()),
            IsIam = true,
        };
    }

    private static bool NamesIdentity(string option) =>
        option == "awsProfileName" || option.StartsWith("awsRole", StringComparison.Ordinal);

    [GeneratedRegex(@"\.kafka(?:-serverless)?\.([a-z0-9-]+)\.amazonaws\.com", RegexOptions.IgnoreCase)]
    private static partial Regex BrokerName();
}
