using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using KRaftSharp.Protocol.Records;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Benchmarks.Traffic;

/// <summary>Times what any broker must do with the batches of a load: the system calls, the cipher, the checksum and
/// the decompression. One thread plays all sides, so nothing waits or is woken.</summary>
internal sealed class TrafficFloor : IDisposable
{
    private const int SmallBytes = 100;
    private const int TlsRecordBytes = 16 * 1024;
    private const int BufferBytes = 1 << 20;
    private const int Requests = 500;

    private readonly Socket _client = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly Socket _server;
    private readonly AesGcm _cipher = new(new byte[32], tagSizeInBytes: 16);
    private readonly byte[] _buffer = new byte[BufferBytes];
    private readonly Stopwatch _time = new();
    private readonly List<byte[]> _batches = [];
    private readonly SafeFileHandle _file;
    private readonly int _nodes;
    private readonly int _bytes;
    private readonly int _records;
    private long _end;

    /// <param name="segment">A segment that the load has written.</param>
    public TrafficFloor(string segment, TrafficShape shape, int nodes, string scratchFile)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        _client.Connect(listener.LocalEndpoint);
        (_server, _nodes) = (listener.AcceptSocket(), nodes);
        _server.NoDelay = true;
        _file = File.OpenHandle(scratchFile, FileMode.Create, FileAccess.ReadWrite, options: FileOptions.DeleteOnClose);
        using SafeFileHandle stored = File.OpenHandle(segment, share: FileShare.ReadWrite);
        RecordBatchEnumerator batches = new(_buffer.AsSpan(0, RandomAccess.Read(stored, _buffer, 0)));
        while (_batches.Count < shape.Batches / nodes && batches.MoveNext())
        {
            _batches.Add(batches.Current.Bytes.ToArray());
            (_bytes, _records) = (_bytes + _batches[^1].Length, _records + batches.Current.RecordCount);
        }
    }

    /// <summary>Returns the microseconds of all nodes for each record.</summary>
    public double Measure()
    {
        _time.Restart();
        for (int request = 0; request < Requests; request++)
        {
            for (int node = 0; node < _nodes; node++)
            {
                Exchange(_bytes, SmallBytes);
                _batches.ForEach(batch => Append(batch, isLeader: node == 0));
            }

            for (int reader = 0; reader < TrafficShape.Groups + _nodes - 1; reader++)
            {
                _batches.ForEach(batch => RandomAccess.Read(_file, _buffer.AsSpan(0, batch.Length), _end - _bytes));
                Exchange(SmallBytes, _bytes);
            }
        }

        return _time.Elapsed.TotalMicroseconds / Requests / _records;
    }

    public void Dispose() => Array.ForEach<IDisposable>([_client, _server, _cipher, _file], one => one.Dispose());

    private void Append(byte[] bytes, bool isLeader)
    {
        if (!RecordBatchView.TryParse(bytes, out RecordBatchView batch) || !batch.IsCrcValid())
        {
            throw new InvalidDataException("a batch of the load is damaged");
        }

        if (isLeader)
        {
            using RecordReader records = new(batch, skipsContents: true);
            records.MoveNext(); // decompresses up to 128 KiB
        }

        RandomAccess.Write(_file, bytes, _end);
        _end += bytes.Length;
    }

    private void Exchange(int received, int sent)
    {
        _time.Stop();
        _client.Send(_buffer.AsSpan(0, received));
        _time.Start();
        Receive(_server, received);
        Cipher(received);
        Cipher(sent);
        _server.Send(_buffer.AsSpan(0, sent));
        _time.Stop();
        Receive(_client, sent);
        _time.Start();
    }

    private void Receive(Socket socket, int bytes)
    {
        while (bytes > 0)
        {
            bytes -= socket.Receive(_buffer.AsSpan(0, bytes));
        }
    }

    // AES-GCM costs the same in both directions.
    private void Cipher(int bytes)
    {
        Span<byte> nonce = stackalloc byte[12], tag = stackalloc byte[16];
        for (int at = 0; at < bytes; at += TlsRecordBytes)
        {
            Span<byte> record = _buffer.AsSpan(at, Math.Min(TlsRecordBytes, bytes - at));
            _cipher.Encrypt(nonce, record, record, tag);
        }
    }
}
