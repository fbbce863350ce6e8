using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>An identity provider on loopback. POST issues a token for "admin", and GET returns the key set. JSON is
/// written with ' for quotes.</summary>
internal sealed class MockProvider : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly RSA _key;

    public MockProvider()
    {
        Require.Keys();
        _key = RSA.Create(2048);
        _listener.Prefixes.Add(Url);
        _listener.Start();
        _ = ServeAsync();
    }

    public string Url { get; } = $"http://127.0.0.1:{TestServer.FreePort()}/";

    /// <summary>The next responses of the token endpoint, before the usual ones.</summary>
    public ConcurrentQueue<(int Status, string Body)> TokenResponses { get; } = [];

    /// <summary>The next responses for the key set, before the usual ones.</summary>
    public ConcurrentQueue<(int Status, string Body)> KeyResponses { get; } = [];

    /// <summary>The method, the User-Agent and the decoded Basic credentials of each request.</summary>
    public ConcurrentQueue<(string Method, string? Agent, string Login)> Requests { get; } = [];

    /// <summary>The id under which the key is published.</summary>
    public string KeyId { get; set; } = "first";

    public int ExpiresIn { get; set; } = 600;

    /// <summary>The length of a claim that only makes tokens larger.</summary>
    public int Padding { get; set; }

    /// <summary>True to respond to every request with 503.</summary>
    public bool IsDown { get; set; }

    /// <summary>Token requests get no response until this completes.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    public string Sign(string keyId)
    {
        string claims = $"'sub':'admin','iss':'idp','aud':'kafka','iat':1,'exp':9999999999,'n':{Requests.Count}";
        string content = Base64Url.EncodeToString(Json($"{{'alg':'RS256','kid':'{keyId}'}}")) + "."
            + Base64Url.EncodeToString(Json($"{{{claims},'groups':['{new string('g', Padding)}']}}"));
        byte[] signature = _key.SignData(Json(content), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{content}.{Base64Url.EncodeToString(signature)}";
    }

    public void Dispose() => _listener.Close();

    private static byte[] Json(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"'));

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            _ = RespondAsync(await _listener.GetContextAsync());
        }
    }

    private async Task RespondAsync(HttpListenerContext call)
    {
        HttpListenerRequest request = call.Request;
        byte[] login = Convert.FromBase64String(request.Headers["Authorization"]?.Split(' ')[1] ?? "");
        Requests.Enqueue((request.HttpMethod, request.UserAgent, Encoding.UTF8.GetString(login)));
        bool isToken = request.HttpMethod == "POST";
        await (isToken ? Gate : Task.CompletedTask);
        if (!(isToken ? TokenResponses : KeyResponses).TryDequeue(out (int Status, string Body) response))
        {
            string modulus = Base64Url.EncodeToString(_key.ExportParameters(false).Modulus);
            response = (200, isToken
                ? $"{{'access_token':'{Sign(KeyId)}','expires_in':{ExpiresIn}}}"
                : $"{{'keys':[{{'kty':'RSA','kid':'{KeyId}','e':'AQAB','n':'{modulus}'}}]}}");
        }

        response = IsDown ? (503, "") : response;
        (call.Response.StatusCode, call.Response.ContentType) = (response.Status, "application/json; charset=utf8");
        call.Response.Close(Json(response.Body), willBlock: true);
    }
}
