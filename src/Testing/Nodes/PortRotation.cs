using System.Net;
using System.Net.Sockets;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Testing.Nodes;

/// <summary>Hands out loopback ports, so that no other cluster gets the port of a node that is stopped or not yet
/// started. Thread-safe.</summary>
/// <remarks>Say a test stops node 2, and a test project in another process starts a cluster at that moment. If that
/// cluster took the port because it is free, node 2 could not start again. So a process claims a block of ports by
/// binding the block's first port for UDP, which ends with the process. It uses each block once before it repeats any.
/// </remarks>
/// <param name="heldBlocks">The number of latest blocks whose claims are kept.</param>
internal sealed class PortRotation(int first, int blocks, int heldBlocks) : IDisposable
{
    public const int BlockSize = 50;

    private readonly Lock _lock = new();
    private readonly Queue<int> _blocks = new(Enumerable.Range(0, blocks).Shuffle());
    private readonly Queue<Socket> _claims = [];
    private Queue<int> _ports = [];

    /// <exception cref="IOException">No port can be bound.</exception>
    public int Next()
    {
        lock (_lock)
        {
            for (int i = 0; i < blocks * BlockSize; i++)
            {
                if (_ports.Count == 0)
                {
                    _ports = new(Enumerable.Range(ClaimBlock() + 1, BlockSize - 1));
                }

                int port = _ports.Dequeue();
                if (LocalPorts.IsFree(port))
                {
                    return port;
                }
            }
        }

        throw new IOException($"No port from {first} to {first + (blocks * BlockSize) - 1} is free on 127.0.0.1");
    }

    public void Dispose() => KeepClaims(0);

    /// <summary>Returns the first port of a block. If other processes hold all blocks, it shares one of them.</summary>
    private int ClaimBlock()
    {
        KeepClaims(heldBlocks - 1);
        int start = NextBlock();
        for (int tried = 1; !TryClaim(start) && tried < blocks; tried++)
        {
            start = NextBlock();
        }

        return start;
    }

    private int NextBlock()
    {
        int block = _blocks.Dequeue();
        _blocks.Enqueue(block);
        return first + (block * BlockSize);
    }

    private bool TryClaim(int port)
    {
        Socket claim = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            claim.Bind(new IPEndPoint(IPAddress.Loopback, port));
            _claims.Enqueue(claim);
            return true;
        }
        catch (SocketException)
        {
            claim.Dispose();
            return false;
        }
    }

    private void KeepClaims(int count)
    {
        while (_claims.Count > count)
        {
            _claims.Dequeue().Dispose();
        }
    }
}
