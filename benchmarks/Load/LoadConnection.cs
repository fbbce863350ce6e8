using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>A blocking connection. One thread can send while another receives.</summary>
internal sealed class LoadConnection : IDisposable
{
    private const int MaxResponseBytes = 128 << 20;

    private readonly TcpClient _client;
    private readonly Stream _stream;
    private byte[] _buffer = new byte[4096];

    /// <param name="certificate">For TLS, the certificate that the broker must show.</param>
    public LoadConnection(BrokerAddress address, int timeoutMs = 60_000, X509Certificate2? certificate = null)
    {
        _client = new TcpClient(address.Host, address.Port)
        {
            NoDelay = true,
            ReceiveTimeout = timeoutMs,
            SendTimeout = timeoutMs,
        };
        _stream = _client.GetStream();
        if (certificate is not null)
        {
            SslStream tls = new(_stream, false, (_, shown, _, _) => certificate.Equals(shown));
            tls.AuthenticateAsClient(address.Host);
            _stream = tls;
        }
    }

    public static byte[] Encode(IApiMessage request)
    {
        using EncodedFrame frame = RequestFrame.Encode(request, VersionOf(request.Key), 0, "kraftsharp-load");
        return frame.ToArray();
    }

    public static void Check(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new KafkaException(error);
        }
    }

    public void Send(byte[] frame) => _stream.Write(frame);

    /// <summary>Returns the response, whose records are valid until the next call.</summary>
    public T Call<T>(IApiMessage request)
    {
        Send(Encode(request));
        return Receive<T>(request.Key);
    }

    public void ReceiveAcknowledgement() =>
        Check(Receive<ProduceResponse>(ApiKey.Produce).Responses[0].PartitionResponses[0].ErrorCode);

    public void Dispose()
    {
        _stream.Dispose();
        _client.Dispose();
    }

    // Kafka 2.8 and later have all of these but ListOffsets and those of groups, which only our own nodes are sent.
    private static short VersionOf(ApiKey key) => key switch
    {
        ApiKey.Fetch => 12,
        ApiKey.Produce or ApiKey.Metadata or ApiKey.ListOffsets or ApiKey.OffsetCommit => 9,
        ApiKey.ConsumerGroupHeartbeat => 1,
        ApiKey.CreateTopics or ApiKey.DeleteTopics => 5,
        ApiKey.CreateAcls or ApiKey.FindCoordinator => 2,
        _ => 0,
    };

    public T Receive<T>(ApiKey key)
    {
        _stream.ReadExactly(_buffer, 0, sizeof(int));
        int size = BinaryPrimitives.ReadInt32BigEndian(_buffer);
        if ((uint)size > MaxResponseBytes)
        {
            throw new InvalidDataException($"{_client.Client.RemoteEndPoint} is not a plaintext Kafka listener");
        }

        _buffer = size <= _buffer.Length ? _buffer : new byte[size + (size / 4)];
        _stream.ReadExactly(_buffer, 0, size);
        return ResponseFrame.TryDecode(
            _buffer.AsMemory(0, size), key, VersionOf(key), out _, out IApiMessage? body, out _) && body is T response
            ? response
            : throw new InvalidDataException($"the response to {key} is malformed");
    }
}
