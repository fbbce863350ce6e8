using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using Microsoft.Identity.Client;

namespace KRaftSharp.CloudStores;

/// <summary>The managed or workload identity of this process. Microsoft's library gets and renews its tokens.</summary>
/// <remarks>The variables choose one identity. The library's default chain would try one after another, so that a
/// forgotten key would end in a long wait, or in the login of a developer.</remarks>
internal static class AzureIdentity
{
    private const string Choice = "AZURE_TOKEN_CREDENTIALS";
    private const string TokenFile = "AZURE_FEDERATED_TOKEN_FILE";
    private const string ClientId = "AZURE_CLIENT_ID";

    // A platform that has its own endpoint for managed identities sets one of these variables. A virtual machine sets
    // none, so there the operator must choose the identity with AZURE_TOKEN_CREDENTIALS.
    private static readonly string[] Endpoints =
        ["IDENTITY_ENDPOINT", "MSI_ENDPOINT", "AZURE_POD_IDENTITY_AUTHORITY_HOST"];

    /// <summary>Returns null if the variables name no identity. Sends nothing yet.</summary>
    /// <exception cref="FormatException">The variables are incomplete or malformed.</exception>
    public static TokenCredential? Find()
    {
        try
        {
            return Variables.Get(Choice)?.ToLowerInvariant() switch
            {
                "workloadidentitycredential" => Workload(),
                "managedidentitycredential" => Managed(),
                not (null or "prod") => throw new FormatException(
                    $"{Choice} must be ManagedIdentityCredential or WorkloadIdentityCredential"),
                _ when Variables.Get(TokenFile) is not null => Workload(),
                _ => Endpoints.Any(name => Variables.Get(name) is not null) ? Managed() : null,
            };
        }
        catch (Exception error) when (error is ArgumentException or UriFormatException)
        {
            throw new FormatException($"an AZURE_ variable of the identity is malformed: {error.Message}");
        }
    }

    /// <summary>Explains why an identity has no token.</summary>
    public static (ObjectStoreError Error, string Detail) Explain(Exception error)
    {
        MsalServiceException? response =
            ErrorJudge.CausesOf(error).OfType<MsalServiceException>().FirstOrDefault(one => one.StatusCode != 0);
        (bool canPass, string detail) = response is { StatusCode: var status }
            ? (ErrorJudge.CanPass(status, HttpService.CloudTokens), $"HTTP {status}: {response.Message}")
            : (ErrorJudge.CanPass(error, HttpService.CloudTokens), Failures.DetailOf(error));
        return (Failures.OfLogin(canPass), $"no token for the identity: {detail}");
    }

    private static WorkloadIdentityCredential Workload() => new(WithLimits(new WorkloadIdentityCredentialOptions
    {
        TenantId = Required("AZURE_TENANT_ID"),
        ClientId = Required(ClientId),
        TokenFilePath = Required(TokenFile),

        // The library would first ask Microsoft's public service whether the authority is valid. The operator has named
        // that authority, and a closed network cannot reach the public service.
        DisableInstanceDiscovery = true,
    }));

    private static ManagedIdentityCredential Managed() => new(WithLimits(new ManagedIdentityCredentialOptions(
        Variables.Get(ClientId) is { } id
            ? ManagedIdentityId.FromUserAssignedClientId(id)
            : ManagedIdentityId.SystemAssigned)));

    private static string Required(string name) =>
        Variables.Get(name) ?? throw new FormatException($"a workload identity needs the variable {name}");

    // Getting a token must fail before the time limit of the store's request ends. Otherwise the error would say that
    // the store does not respond, and hide the real cause.
    private static T WithLimits<T>(T options)
        where T : TokenCredentialOptions
    {
        // For a managed identity the library ignores MaxRetries, and repeats even its expected 404 for 25 seconds.
        options.RetryPolicy = new RetryPolicy(maxRetries: 1);
        options.Retry.NetworkTimeout = TimeSpan.FromSeconds(8);
        return options;
    }
}
