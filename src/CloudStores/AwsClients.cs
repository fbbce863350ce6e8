using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>Creates clients of AWS. Whatever an address leaves open comes from the usual variables, profiles and
/// roles.</summary>
internal static class AwsClients
{
    private const string DefaultRegion = "us-east-1";

    /// <summary>Can block: the SDK reads files, and on a machine of AWS it asks for the region.</summary>
    public static AmazonS3Client NewS3(StoreAddress address)
    {
        AmazonS3Config config = new()
        {
            MaxErrorRetry = 2,

            // Several compatible stores refuse the checksums that AWS has added. All know Content-MD5.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            BufferSize = 256 * 1024,
            HttpClientFactory = new StoreConnections(),
        };
        Locate(config, address.Endpoint, address.Region);
        config.ForcePathStyle = address.UsesPathStyle ?? !string.IsNullOrEmpty(config.ServiceURL);
        return new AmazonS3Client(new AwsLogin(address.Login, address.Region), config);
    }

    public static AmazonSecurityTokenServiceClient NewTokenClient(AWSCredentials credentials, string? region)
    {
        AmazonSecurityTokenServiceConfig config = new() { MaxErrorRetry = 2, Timeout = TimeSpan.FromSeconds(5) };
        Locate(config, endpoint: null, region);
        return new AmazonSecurityTokenServiceClient(credentials, config);
    }

    public static string? RegionOfEnvironment() =>
        FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: false)?.SystemName
        ?? Variables.Get("AWS_DEFAULT_REGION");

    private static void Locate(ClientConfig config, string? endpoint, string? region)
    {
        endpoint ??= config.ServiceURL;
        region ??= RegionOfEnvironment();
        if (string.IsNullOrEmpty(endpoint))
        {
            config.RegionEndpoint = region is null
                ? config.RegionEndpoint ?? RegionEndpoint.GetBySystemName(DefaultRegion)
                : RegionEndpoint.GetBySystemName(region);
        }
        else
        {
            config.ServiceURL = endpoint;
            config.AuthenticationRegion = region ?? DefaultRegion;
        }
    }
}
