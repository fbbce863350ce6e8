using System.Buffers.Text;
using System.Text;
using Amazon;
using Amazon.Runtime.Signing;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.CloudStores;

/// <summary>Makes the bearer tokens of Amazon MSK's IAM login. A token is a signed URL, which nobody calls.</summary>
public sealed class MskTokens
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);

    private readonly string _region;
    private readonly AwsLogin _login;

    /// <param name="region">Null for that of the environment.</param>
    /// <exception cref="SecurityConfigException">The region is not known.</exception>
    public MskTokens(StoreLogin login, string? region)
    {
        _region = region ?? AwsClients.RegionOfEnvironment() ?? throw new SecurityConfigException(
            "IAM authentication needs a region, and the brokers' names have none; "
            + "give the process the variable AWS_REGION");
        _login = new AwsLogin(login, _region);
    }

    /// <exception cref="SaslException">There are no keys, or AWS refuses the role.</exception>
    /// <exception cref="TokenUnavailableException">The service that gives the keys does not respond.</exception>
    public async Task<string> SignAsync(CancellationToken cancellation)
    {
        AWSSigningRequest request = new()
        {
            HttpMethod = HttpMethod.Get,
            RequestUri = new Uri($"https://kafka.{_region}.amazonaws.com/?Action=kafka-cluster%3AConnect"),
        };
        AWSSigV4Parameters signer = new()
        {
            Credentials = _login,
            Region = RegionEndpoint.GetBySystemName(_region),
            Service = "kafka-cluster",
        };
        try
        {
            // The search for keys can block, and the caller may be a socket thread.
            PresignResult signed = await Task.Run(
                () => AWSSigV4Signer.PresignAsync(request, signer, Lifetime, cancellation), cancellation);
            return Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{signed.Uri.AbsoluteUri}&User-Agent=kraftsharp"));
        }
        catch (ObjectStoreException error)
        {
            string message = $"IAM authentication failed: {error.Message}";
            throw error.Error == ObjectStoreError.Unavailable
                ? new TokenUnavailableException(message)
                : new SaslException(message);
        }
    }
}
