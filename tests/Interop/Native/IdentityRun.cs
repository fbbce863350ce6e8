using KRaftSharp.Tests.Interop.Cluster;
using Xunit.Sdk;
using static KRaftSharp.Tests.Interop.Native.NativeRun;

namespace KRaftSharp.Tests.Interop.Native;

/// <summary>Lets a binary keep a tier and a backup in Azurite with each kind of identity, and without a key.</summary>
internal sealed class IdentityRun(NativeCluster cluster, TokenServer tokens, string backupUrl)
{
    public static async Task RunAsync(string binary)
    {
        Assert.True(StoreServer.MissingAzure is null, StoreServer.MissingAzure);
        await using TokenServer tokens = new();
        await tokens.StartAsync();
        await using StoreServer azure = await StoreServer.StartAzureAsync(tokens.PemFile);
        NativeCluster cluster = new(binary, 1, UrlOf("tier")) { Login = tokens.Pod };
        IdentityRun run = new(cluster, tokens, UrlOf("backup"));
        try
        {
            await cluster.InitializeAsync();
            await StepAsync("a workload identity fills, reads and restores a tier in Azure", run.CheckTierAsync());
            await StepAsync("managed identities create, restore and prune a backup in Azure", run.CheckBackupAsync());
            await StepAsync("an identity without a token is a refused login, with its cause", run.CheckErrorsAsync());
        }
        finally
        {
            await cluster.DisposeAsync();
        }

        string UrlOf(string prefix) => $"{azure.Url}/{prefix}?endpoint={azure.Address.Endpoint}";
    }

    private async Task CheckTierAsync()
    {
        await cluster.CreateHistoryAsync();
        await cluster.PipeAsync(string.Join('\n', Flights.Lines), "produce", "history", "--key-separator", "\\t");
        await cluster.CheckHistoryAsync();
    }

    private async Task CheckBackupAsync()
    {
        cluster.Login = tokens.Machine;
        await cluster.CheckBackupAsync(backupUrl, "history");
        cluster.Login = tokens.App;
        await cluster.RunAsync("backup", "prune", backupUrl, "--older-than", "1d", "--execute");
        Assert.Equal([nameof(tokens.Pod), nameof(tokens.Machine), nameof(tokens.App)], tokens.Granted.Distinct());
    }

    private async Task CheckErrorsAsync()
    {
        const string Refused = "refuses the credentials.*no token for the identity.*";
        await FailsAsync(tokens.Pod, "AZURE_CLIENT_ID", $"{Guid.Empty}", Refused + TokenServer.Refusal);
        await FailsAsync(tokens.Machine, "AZURE_CLIENT_ID", $"{Guid.Empty}", Refused + TokenServer.Refusal);
        await FailsAsync(tokens.Pod, "AZURE_FEDERATED_TOKEN_FILE", cluster.PathOf("absent"), Refused + "absent");
        await FailsAsync(tokens.Pod, "AZURE_TENANT_ID", "", "needs the variable AZURE_TENANT_ID");
    }

    private async Task FailsAsync(Dictionary<string, string> login, string variable, string value, string pattern)
    {
        login[variable] = value;
        cluster.Login = login;
        var error = await Assert.ThrowsAsync<TrueException>(() => cluster.RunAsync("backup", "list", backupUrl));
        Assert.Matches(pattern, error.Message);
    }
}
