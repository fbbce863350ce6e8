using System.Buffers.Binary;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker;

/// <summary>A connection to a node of a <see cref="ManualCluster"/>. Messages are encoded as on a socket.</summary>
internal sealed class ManualConnection : IResponseSink
{
    private readonly ManualCluster _cluster;
    private readonly RequestPipeline _pipeline;
    private readonly List<(ApiKey Key, short Version, Action<IApiMessage> OnResponse)> _requests = [];

    public ManualConnection(ManualCluster cluster, RequestProcessor processor, ConnectionContext context)
    {
        _cluster = cluster;
        _pipeline = new RequestPipeline(processor, context, this);
    }

    public string ClientId { get; set; } = "test";

    public bool IsClosed { get; private set; }

    /// <summary>Sends a request, by default in its highest version. No time passes.</summary>
    public Pending<T> Send<T>(IApiMessage request, short? version = null)
        where T : class, IApiMessage
    {
        Pending<T> pending = new(_cluster);
        _cluster.Run(() => Enqueue(request, version ?? request.HighestVersion, body => pending.Response = (T)body));
        return pending;
    }

    public void Enqueue(IApiMessage request, short version, Action<IApiMessage> onResponse)
    {
        using EncodedFrame frame = RequestFrame.Encode(request, version, _requests.Count, ClientId);
        _requests.Add((request.Key, version, onResponse));
        byte[] bytes = frame.ToArray();
        HeldFrames++;
        _cluster.Post(_ => _pipeline.Receive(bytes.AsMemory(sizeof(int)), new FrameOwner(this, bytes)), null);
    }

    /// <summary>Ends the connection as a client that is killed does.</summary>
    public void Close() => _cluster.Run(_pipeline.Close);

    /// <summary>The number of requests whose bytes the node has not released.</summary>
    public int HeldFrames { get; private set; }

    /// <summary>The number of sends that a socket would have made.</summary>
    public int Flushes { get; private set; }

    void IResponseSink.Flush() => Flushes++;

    void IResponseSink.Send(OutgoingResponse response)
    {
        byte[] frame = response.Frame.ToArray()[sizeof(int)..];
        response.Dispose();
        var request = _requests[BinaryPrimitives.ReadInt32BigEndian(frame)];
        Assert.True(ResponseFrame.TryDecode(frame, request.Key, request.Version, out _, out IApiMessage? body, out _));
        _cluster.Post(_ => request.OnResponse(body!), null);
    }

    void IResponseSink.CloseConnection() => IsClosed = true;

    /// <summary>Overwrites a released frame, as the next receive would.</summary>
    private sealed class FrameOwner(ManualConnection connection, byte[] bytes) : IDisposable
    {
        public void Dispose()
        {
            Array.Fill(bytes, byte.MaxValue);
            connection.HeldFrames--;
        }
    }
}

/// <summary>A request in flight.</summary>
internal sealed class Pending<T>(ManualCluster cluster)
    where T : class
{
    /// <summary>Null while the broker has not responded.</summary>
    public T? Response { get; set; }

    /// <summary>Lets time pass until the response is there.</summary>
    public T Await()
    {
        cluster.AdvanceUntil(() => Response is not null);
        return Response!;
    }
}
