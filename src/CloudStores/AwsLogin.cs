using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.Runtime.Credentials;
using Amazon.Runtime.SharedInterfaces;
using Amazon.RuntimeDependencies;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.CloudStores;

/// <summary>The keys for AWS: those of a config, or else those that the SDK finds. Thread-safe, and can block.
/// </summary>
/// <remarks>Each request reads the files with the keys again, because the SDK's file watcher does not notice when
/// Kubernetes renews a mounted Secret. A failure is an <see cref="ObjectStoreException"/> whose text is only the
/// cause.</remarks>
internal sealed class AwsLogin(StoreLogin login, string? region) : AWSCredentials
{
    private volatile Found? _found;

    public override ImmutableCredentials GetCredentials() => GetCredentialsAsync().GetAwaiter().GetResult();

    public override async Task<ImmutableCredentials> GetCredentialsAsync()
    {
        try
        {
            return login switch
            {
                { KeyId: { } id, Secret: { } secret } => new(id, secret, login.SessionToken),
                { KeyFile: { } path } => ReadKeys(path),
                _ => await Find().GetCredentialsAsync(),
            };
        }
        catch (Exception error)
        {
            (ObjectStoreError cause, string detail) = AwsErrors.OfLogin(error);
            throw new ObjectStoreException(cause, detail);
        }
    }

    private static ImmutableCredentials ReadKeys(string path)
    {
        Dictionary<string, string> keys = PropertyText.Parse(File.ReadAllText(path));
        return new(Required("aws.access.key.id"), Required("aws.secret.access.key"), Value("aws.session.token"));

        string? Value(string key) =>
            (keys.GetValueOrDefault($"rsm.config.storage.{key}") ?? keys.GetValueOrDefault(key))?.Trim();

        string Required(string key) =>
            Value(key) is { Length: > 0 } value ? value : throw new FormatException($"{path} lacks {key}");
    }

    private static string? TextOf(string? path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // An unreadable file counts as absent here. If the login needs that file, the SDK reports the error.
            return null;
        }
    }

    private AWSCredentials Find()
    {
        (string?, string?) files =
            (TextOf(SharedCredentialsFile.DefaultFilePath), TextOf(SharedCredentialsFile.DefaultConfigFilePath));
        if (_found is not { } found || found.Files != files)
        {
            // The SDK would load its STS client by reflection, which the native binary cannot do. So the client is
            // registered here.
            GlobalRuntimeDependencyRegistry.Instance.RegisterSecurityTokenServiceClient(
                _ => AwsClients.NewTokenClient(new AnonymousAWSCredentials(), region));
            using DefaultAWSCredentialsIdentityResolver search = new();
            _found = found = new Found(files, RoleCredentials.Around(search.ResolveIdentity(null), region));
        }

        return found.Credentials;
    }

    private sealed record Found((string?, string?) Files, AWSCredentials Credentials);

    /// <summary>The credentials of a role that a profile assumes. The STS client that <c>Find</c> registers is
    /// anonymous, and cannot assume the role. So this class uses a client that has the profile's source keys.</summary>
    private sealed class RoleCredentials : RefreshingAWSCredentials
    {
        private readonly AssumeRoleAWSCredentials _role;
        private readonly ICoreAmazonSTS _tokens;

        private RoleCredentials(AssumeRoleAWSCredentials role, string? region)
        {
            _role = role;
            _tokens = AwsClients.NewTokenClient(Around(role.SourceCredentials, region), region);
            PreemptExpiryTime = role.PreemptExpiryTime;
        }

        public static AWSCredentials Around(AWSCredentials found, string? region) =>
            found is AssumeRoleAWSCredentials role ? new RoleCredentials(role, region) : found;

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
