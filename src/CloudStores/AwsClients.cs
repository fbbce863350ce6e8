using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.Runtime.SharedInterfaces;
using Amazon.RuntimeDependencies;
using Amazon.S3;
using Amazon.SecurityToken;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>Creates clients of AWS. Whatever an address leaves open comes from the usual variables, profiles and
/// roles.</summary>
internal static class AwsClients
{
    private const string DefaultRegion = "us-east-1";

    /// <summary>Can block: the SDK reads files, and on a machine of AWS it asks for the region and the role.</summary>
    public static AmazonS3Client NewS3(StoreAddress address)
    {
        AmazonS3Config config = new()
        {
            MaxErrorRetry = 2,

            // Several compatible stores refuse the checksums that AWS has added. The signature has a hash of the body.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            BufferSize = 256 * 1024,
            HttpClientFactory = new StoreConnections(),
        };
        Locate(config, address.Endpoint, address.Region);
        config.ForcePathStyle = address.UsesPathStyle ?? !string.IsNullOrEmpty(config.ServiceURL);
        if (address.Login is { KeyId: { } id, Secret: { } secret })
        {
            return new AmazonS3Client(new BasicAWSCredentials(id, secret), config);
        }

        // The SDK would load this client by its name, which the native binary cannot do.
        GlobalRuntimeDependencyRegistry.Instance.RegisterSecurityTokenServiceClient(
            _ => NewTokenClient(new AnonymousAWSCredentials(), address.Region));

        // Left to the SDK, other credentials follow the changes of their file.
        return DefaultAWSCredentialsIdentityResolver.GetCredentials(config) is AssumeRoleAWSCredentials role
            ? new AmazonS3Client(new RoleCredentials(role, address.Region), config)
            : new AmazonS3Client(config);
    }

    private static AmazonSecurityTokenServiceClient NewTokenClient(AWSCredentials credentials, string? region)
    {
        AmazonSecurityTokenServiceConfig config = new() { MaxErrorRetry = 2, Timeout = TimeSpan.FromSeconds(5) };
        Locate(config, endpoint: null, region);
        return new AmazonSecurityTokenServiceClient(credentials, config);
    }

    private static void Locate(ClientConfig config, string? endpoint, string? region)
    {
        endpoint ??= config.ServiceURL;
        region ??= FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: false)?.SystemName
            ?? Variables.Get("AWS_DEFAULT_REGION");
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

    /// <summary>The role of a profile. The registered client cannot assume it: it lacks the profile's keys.</summary>
    private sealed class RoleCredentials : RefreshingAWSCredentials
    {
        private readonly AssumeRoleAWSCredentials _role;
        private readonly ICoreAmazonSTS _tokens;

        public RoleCredentials(AssumeRoleAWSCredentials role, string? region)
        {
            _role = role;
            _tokens = NewTokenClient(
                role.SourceCredentials is AssumeRoleAWSCredentials first
                    ? new RoleCredentials(first, region)
                    : role.SourceCredentials,
                region);
            PreemptExpiryTime = role.PreemptExpiryTime;
        }

        protected override CredentialsRefreshState GenerateNewCredentials() =>
            GenerateNewCredentialsAsync().GetAwaiter().GetResult();

        protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
        {
            AssumeRoleImmutableCredentials keys = await _tokens.CredentialsFromAssumeRoleAuthenticationAsync(
                _role.RoleArn, _role.RoleSessionName, _role.Options);
            return new CredentialsRefreshState(keys, keys.Expiration);
        }
    }
}
