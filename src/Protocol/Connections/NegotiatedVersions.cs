using System.Buffers.Binary;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol.Connections;

/// <summary>The API versions that the peer of a connection supports (KIP-35).</summary>
public sealed class NegotiatedVersions
{
    /// <summary>The correlation id of handshake requests. Its bytes are CR LF CR LF, so an HTTP server responds at once
    /// instead of waiting for the end of a line.</summary>
    public const int HandshakeCorrelationId = 0x0D0A0D0A;

    private readonly Dictionary<ApiKey, (short Lowest, short Highest)> _peer = [];

    private NegotiatedVersions(ApiVersionsResponse response, short version)
    {
        foreach (ApiVersionsResponse.ApiVersion api in response.ApiKeys)
        {
            _peer[(ApiKey)api.ApiKey] = (api.MinVersion, api.MaxVersion);
        }

        _peer[ApiKey.ApiVersions] = (0, version); // a gateway may list a version that it does not accept
    }

    /// <summary>Sends ApiVersions, and again at a lower version while the peer rejects it (KIP-511).</summary>
    /// <param name="exchange">Sends a request with <see cref="HandshakeCorrelationId"/>; returns the response.</param>
    /// <param name="softwareVersion">Null for the version of this library.</param>
    /// <exception cref="InvalidDataException">The response is malformed or holds an error.</exception>
    public static async Task<NegotiatedVersions> RequestAsync(
        short version, Func<IApiMessage, short, Task<byte[]>> exchange, string? softwareVersion = null)
    {
        ApiVersionsRequest request = new()
        {
            ClientSoftwareName = "kraftsharp",
            ClientSoftwareVersion =
                softwareVersion ?? typeof(NegotiatedVersions).Assembly.GetName().Version?.ToString(3) ?? "0",
        };
        byte[] frame = await exchange(request, version);
        bool isRejected = version > 0 && frame.Length >= sizeof(int) + sizeof(short)
            && BinaryPrimitives.ReadInt16BigEndian(frame.AsSpan(sizeof(int))) == (short)ErrorCode.UnsupportedVersion;
        var response = (ApiVersionsResponse?)ResponseFrame.Decode(
            frame, ApiKey.ApiVersions, isRejected ? (short)0 : version, HandshakeCorrelationId);
        if (isRejected)
        {
            int offered = response?.ApiKeys.Find(api => (ApiKey)api.ApiKey == ApiKey.ApiVersions)?.MaxVersion ?? 0;
            return await RequestAsync((short)Math.Clamp(offered, 0, version - 1), exchange, softwareVersion);
        }

        return response is { ErrorCode: ErrorCode.None }
            ? new NegotiatedVersions(response, version)
            : throw new InvalidDataException(response is null
                ? "the response to ApiVersions is malformed; check that the port is a Kafka listener"
                : $"ApiVersions failed: {ErrorCodes.Message(response.ErrorCode)}");
    }

    /// <summary>Chooses the highest version that the peer, this library and the caller have in common.</summary>
    public bool TryChoose(ApiKey key, short lowest, short highest, out short version)
    {
        version = -1;
        if (ApiTable.Get(key) is not { } ours || !_peer.TryGetValue(key, out (short Lowest, short Highest) theirs))
        {
            return false;
        }

        version = Math.Min(Math.Min(ours.HighestVersion, theirs.Highest), highest);
        return version >= Math.Max(Math.Max(ours.LowestVersion, theirs.Lowest), lowest);
    }

    /// <summary>Returns the reason why <see cref="TryChoose"/> found no version.</summary>
    public string Explain(ApiKey key) => _peer.TryGetValue(key, out (short Lowest, short Highest) theirs) switch
    {
        true => $"the broker supports only versions {theirs.Lowest} to {theirs.Highest} of {key}",
        false when _peer.ContainsKey(ApiKey.Vote) =>
            $"this is a controller listener, which does not support {key}; use the port of a broker listener",
        false => $"the broker does not support {key}",
    };
}
