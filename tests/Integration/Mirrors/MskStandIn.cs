using System.Buffers.Binary;
using System.Buffers.Text;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Puts the IAM login before a node on loopback. It checks Signature Version 4 without the SDK.</summary>
internal sealed class MskStandIn : IDisposable
{
    public const string Region = "eu-west-1";
    public const string Secret = "the/secret";
    public const string Session = "a+session/token=";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Uri _node;
    private int _busyLogins;

    public MskStandIn(string node)
    {
        _node = new Uri($"tcp://{node}");
        _listener.Start();
        _ = AcceptAsync();
    }

    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>Refuses the next logins, as a broker at its limit does.</summary>
    public void BeBusyFor(int logins) => Volatile.Write(ref _busyLogins, logins);

    public void Dispose() => _listener.Dispose();

    private static bool IsSigned(string token)
    {
        const string Host = $"kafka.{Region}.amazonaws.com";
        Uri url = new(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token)));
        Dictionary<string, string> query = url.Query[1..].Split('&').Select(pair => pair.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => WebUtility.UrlDecode(pair[1]));
        bool isComplete = query.Remove("X-Amz-Signature", out string? signature) && query.Remove("User-Agent");
        string scope = $"{query["X-Amz-Date"][..8]}/{Region}/kafka-cluster/aws4_request";
        IEnumerable<string> sorted =
            query.Keys.Order(StringComparer.Ordinal).Select(key => $"{key}={Uri.EscapeDataString(query[key])}");
        string request = $"GET\n/\n{string.Join('&', sorted)}\nhost:{Host}\n\nhost\n{Hash("")}";
        byte[] expected = scope.Split('/').Append($"AWS4-HMAC-SHA256\n{query["X-Amz-Date"]}\n{scope}\n{Hash(request)}")
            .Select(Encoding.UTF8.GetBytes).Aggregate(Encoding.UTF8.GetBytes($"AWS4{Secret}"), HMACSHA256.HashData);
        return isComplete && signature == Convert.ToHexStringLower(expected)
            && (url.Host, query["Action"], query["X-Amz-Expires"]) == (Host, "kafka-cluster:Connect", "900")
            && (query["X-Amz-Credential"], query["X-Amz-Security-Token"]) == ($"id/{scope}", Session);

        static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    private static byte[] BytesOf(int number) => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(number));

    private static async Task<byte[]> ReadAsync(TcpClient from)
    {
        byte[] size = new byte[4];
        await from.GetStream().ReadExactlyAsync(size);
        byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
        await from.GetStream().ReadExactlyAsync(frame);
        return frame;
    }

    private static ValueTask WriteAsync(TcpClient to, byte[] frame) =>
        to.GetStream().WriteAsync((byte[])[.. BytesOf(frame.Length), .. frame]);

    // This task, and that of each connection, ends with the error of its closed socket.
    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using TcpClient client = accepted, node = new();
        await node.ConnectAsync(IPAddress.Loopback, _node.Port);
        for (bool isOpen = false; ;)
        {
            byte[] request = await ReadAsync(client);
            var key = (ApiKey)request[1];
            if (key == ApiKey.SaslHandshake)
            {
                await WriteAsync(client, [.. request[4..8], 0, 0, .. BytesOf(1), 0, 11, .. "OAUTHBEARER"u8]);
            }
            else if (key == ApiKey.SaslAuthenticate && Interlocked.Decrement(ref _busyLogins) >= 0)
            {
                byte[] text = [.. "[1]: Too many connects"u8];
                byte[] error = [0, (byte)ErrorCode.SaslAuthenticationFailed, (byte)(text.Length + 1), .. text];
                await WriteAsync(client, [.. request[4..8], 0, .. error, 1, .. new byte[9]]);
            }
            else if (key == ApiKey.SaslAuthenticate)
            {
                isOpen = IsSigned(Regex.Match(Encoding.ASCII.GetString(request), @"Bearer ([\w-]+)").Groups[1].Value);
                ErrorCode error = isOpen ? ErrorCode.None : ErrorCode.SaslAuthenticationFailed;

                // Version 2, without a message, a challenge or a lifetime.
                await WriteAsync(client, [.. request[4..8], 0, 0, (byte)error, 0, 1, .. new byte[9]]);
            }
            else
            {
                Assert.True(isOpen || key == ApiKey.ApiVersions);
                await WriteAsync(node, request);
                await WriteAsync(client, WithOwnPort(await ReadAsync(node)));
            }
        }
    }

    private byte[] WithOwnPort(byte[] response)
    {
        byte[] address = [.. Encoding.ASCII.GetBytes(_node.Host), .. BytesOf(_node.Port)];
        while (response.AsSpan().IndexOf(address) is >= 0 and int at)
        {
            BytesOf(Address.Port).CopyTo(response, at + _node.Host.Length);
        }

        return response;
    }
}
