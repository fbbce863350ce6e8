using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>Creates the clients of AWS's SDK. A setting that the store's address does not give comes from AWS's usual
/// environment variables, profiles and roles.</summary>
internal static class AwsClients
{
    private const string DefaultRegion = "us-east-1";

    /// <summary>Creates an S3 client. It can block, because the SDK reads files, and on a machine of AWS asks for the
    /// region.</summary>
    public static AmazonS3Client NewS3(StoreAddress address)
    {
        AmazonS3Config config = new()
        {
            MaxErrorRetry = 2,

            // Several S3-compatible stores refuse the newer checksums that the SDK sends by default. All of them know
            // Content-MD5, which S3Api sends instead.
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
