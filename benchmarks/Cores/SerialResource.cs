using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>One strand, connection or lock of the measured node, with the CPU time for which threads have held it.
/// </summary>
/// <remarks>A connection shares the account of its strand.</remarks>
internal sealed class SerialResource(string name)
{
    private static readonly ConditionalWeakTable<object, SerialResource> ByOwner = [];

    private Func<string>? _connectionName;
    private long _nanoseconds;

    static SerialResource() => new Thread(ProbeReading.Serve) { IsBackground = true, Name = "probe" }.Start();

    /// <summary>All resources in the order of their creation, so that two readings can be subtracted.</summary>
    public static ConcurrentQueue<SerialResource> All { get; } = new();

    public string Name => _connectionName?.Invoke() ?? name;

    public bool IsConnection => _connectionName is not null;

    public long Nanoseconds => Volatile.Read(ref _nanoseconds);

    public static SerialResource Of(object owner, string name = "strand") =>
        owner as SerialResource ?? ByOwner.GetOrAdd(owner, Create, name);

    public void Add(long nanoseconds) => Interlocked.Add(ref _nanoseconds, nanoseconds);

    private static SerialResource Create(object owner, string name)
    {
        switch (owner.GetType().Name)
        {
            case "SocketConnection":
                object pipeline = Field(owner, "RequestPipeline");
                object context = Field(pipeline, "ConnectionContext");
                return Connection(
                    pipeline, () => $"connection from {context.GetType().GetProperty("ClientId")!.GetValue(context)}");
            case "ChannelSession":
                object channel = Field(owner, "PeerSocketChannel");
                return Connection(channel, () => $"outgoing connection for {Field(channel, "_purpose")}");
            default:
                SerialResource resource = new(name);
                All.Enqueue(resource);
                return resource;
        }
    }

    private static SerialResource Connection(object strandOwner, Func<string> name)
    {
        SerialResource resource = Of(Field(strandOwner, "Strand"));
        resource._connectionName = name;
        return resource;
    }

    private static object Field(object owner, string nameOrType) =>
        owner.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Single(field => field.Name == nameOrType || field.FieldType.Name == nameOrType).GetValue(owner)!;
}
