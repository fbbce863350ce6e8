using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using KRaftSharp.Server.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Tests.Interop.Native;

/// <summary>A stand-in on loopback for the services that give tokens to Azure's identities.</summary>
/// <remarks>Every set of variables leads all of these services here, so that no real one is asked.</remarks>
internal sealed class TokenServer : IAsyncDisposable
{
    public const string Refusal = "No such identity";

    private const string Client = "11111111-1111-1111-1111-111111111111";
    private const string Tenant = "22222222-2222-2222-2222-222222222222";
    private const string Proof = "of-the-platform";

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-tokens-").FullName;
    private readonly WebApplication _server;

    public TokenServer()
    {
        LocalAuthority authority = LocalAuthority.Create();
        (string certificate, string key) = authority.Issue("tokens", ["127.0.0.1"], days: 1);
        File.WriteAllText(PemFile, certificate + key);
        File.WriteAllText($"{_folder}/authority.pem", authority.CertificatePem);
        File.WriteAllText($"{_folder}/token", Proof);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, port => port.UseHttps(X509Certificate2.CreateFromPem(certificate, key))));
        _server = builder.Build();
        _server.Run(RespondAsync);
    }

    /// <summary>A certificate for loopback with its key. A process with the variables trusts it.</summary>
    public string PemFile => $"{_folder}/server.pem";

    /// <summary>The kind of identity of each token that was given out.</summary>
    public ConcurrentQueue<string> Granted { get; } = new();

    /// <summary>The variables of a pod with a workload identity.</summary>
    public Dictionary<string, string> Pod => new(Common) { ["AZURE_FEDERATED_TOKEN_FILE"] = $"{_folder}/token" };

    /// <summary>The variables of a virtual machine with a user-assigned identity.</summary>
    public Dictionary<string, string> Machine =>
        new(Common) { ["AZURE_TOKEN_CREDENTIALS"] = "ManagedIdentityCredential" };

    /// <summary>The variables of a container app with a system-assigned identity.</summary>
    public Dictionary<string, string> App =>
        new(Common) { ["IDENTITY_ENDPOINT"] = $"{Url}/app", ["IDENTITY_HEADER"] = Proof, ["AZURE_CLIENT_ID"] = "" };

    private string Url => _server.Urls.Single();

    private Dictionary<string, string> Common => new()
    {
        ["AZURE_AUTHORITY_HOST"] = Url,
        ["AZURE_POD_IDENTITY_AUTHORITY_HOST"] = Url,
        ["AZURE_TENANT_ID"] = Tenant,
        ["AZURE_CLIENT_ID"] = Client,
        ["SSL_CERT_FILE"] = $"{_folder}/authority.pem",
        ["no_proxy"] = "127.0.0.1",
    };

    /// <summary>Also removes the variables of a real identity from this process, so that no child gets them.</summary>
    public Task StartAsync()
    {
        foreach (string name in Environment.GetEnvironmentVariables().Keys)
        {
            if (name.Split('_')[0] is "AZURE" or "IDENTITY" or "IMDS" or "MSI" or "MSAL")
            {
                Environment.SetEnvironmentVariable(name, null);
            }
        }

        // The library would find this agent by its file, whatever the variables say.
        Assert.False(File.Exists("/opt/azcmagent/bin/himds"), "this check cannot run on a machine of Azure Arc");
        return _server.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));

    private async Task RespondAsync(HttpContext call)
    {
        HttpRequest request = call.Request;
        if (request.Path == "/metadata/instance/compute")
        {
            await call.Response.WriteAsJsonAsync(new { osType = "Linux" });
            return;
        }

        IFormCollection form = request.HasFormContentType ? await request.ReadFormAsync() : FormCollection.Empty;
        (string? kind, bool isKnown) = request.Path.Value switch
        {
            $"/{Tenant}/oauth2/v2.0/token" =>
                (nameof(Pod), form["client_id"] == Client && form["client_assertion"] == Proof),
            "/metadata/identity/oauth2/token" =>
                (nameof(Machine), request.Query["client_id"] == Client && request.Headers["Metadata"] == "true"),
            "/app" => (nameof(App), request.Headers["X-IDENTITY-HEADER"] == Proof),
            _ => (null, false),
        };
        if (!isKnown)
        {
            call.Response.StatusCode = kind is null ? 404 : 400;
            await call.Response.WriteAsJsonAsync(new { error = "invalid_request", error_description = Refusal });
            return;
        }

        // Azurite checks the audience, the issuer and the times, but no signature.
        string aud = $"{request.Query["resource"]}{form["scope"]}".Replace("/.default", "");
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var claims = new { aud, iss = $"https://sts.windows.net/{Tenant}/", iat = now, nbf = now, exp = now + 3600 };
        Granted.Enqueue(kind!);
        await call.Response.WriteAsJsonAsync(new
        {
            access_token = $"{Encode(new { alg = "none", typ = "JWT" })}.{Encode(claims)}.",
            token_type = "Bearer",
            expires_in = "3600",
            expires_on = $"{claims.exp}",
        });
    }
}
