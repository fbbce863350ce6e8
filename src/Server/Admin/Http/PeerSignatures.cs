using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Lets a node prove to another node that it has an admin token, without sending the token. Thread-safe.
/// </summary>
/// <remarks>Calls between admin endpoints can be plain HTTP, where a token could be read on the way. So the caller
/// sends an HMAC of the time, the target node, the method and the URL, with the token as its key. A signature is valid
/// for five minutes, and only for a request without a body. That of a change is accepted once, so it cannot be
/// replayed.</remarks>
internal sealed class PeerSignatures(IReadOnlyDictionary<string, AdminRole> tokens, TimeProvider time)
{
    private const string Scheme = "KRaftSharp-HMAC";
    private const int MaxAgeSeconds = 300;

    private readonly ConcurrentDictionary<string, long> _usedChanges = new();

    private long Now => time.GetUtcNow().ToUnixTimeSeconds();

    public AuthenticationHeaderValue Sign(string token, int nodeId, HttpMethod method, Uri url)
    {
        string stamp = $"{Now}.{RandomNumberGenerator.GetHexString(16)}";
        return new(Scheme, $"{stamp}.{Convert.ToBase64String(Mac(token, stamp, nodeId, method, url.PathAndQuery))}");
    }

    /// <summary>Returns the role of the token that signed a request, or None. <c>AdminDispatcher</c> checks separately
    /// that the request is meant for this node.</summary>
    public AdminRole RoleOf(HttpContext http)
    {
        (HttpRequest request, long now) = (http.Request, Now);
        byte[] mac = new byte[HMACSHA256.HashSizeInBytes];
        if (request.Headers.Authorization.ToString().Split(' ', '.') is not [Scheme, var seconds, var nonce, var proof]
            || !long.TryParse(seconds, NumberStyles.None, CultureInfo.InvariantCulture, out long signedAt)
            || Math.Abs(now - signedAt) > MaxAgeSeconds || !Convert.TryFromBase64String(proof, mac, out _)
            || request.Headers[AdminDispatcher.NodeHeader] is not [{ } node]
            || http.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody)
        {
            return AdminRole.None;
        }

        string target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        AdminRole role = tokens.FirstOrDefault(token => CryptographicOperations.FixedTimeEquals(
            mac, Mac(token.Key, $"{seconds}.{nonce}", node, request.Method, target))).Value;
        if (role == AdminRole.None || HttpMethods.IsGet(request.Method))
        {
            return role;
        }

        foreach (KeyValuePair<string, long> old in _usedChanges.Where(one => now - one.Value > MaxAgeSeconds))
        {
            _usedChanges.TryRemove(old);
        }

        return _usedChanges.TryAdd(nonce, signedAt) ? role : AdminRole.None;
    }

    private static byte[] Mac(string token, params object[] parts) =>
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes(string.Join('\n', parts)));
}
