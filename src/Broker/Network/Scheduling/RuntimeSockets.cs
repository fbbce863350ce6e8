using System.Reflection;

namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>The sockets of this process as the runtime knows them, for threads that stand in for its socket threads.
/// </summary>
/// <remarks>The runtime gives each socket to one thread for good, and no public API completes a pending accept, connect
/// or send elsewhere. So this class uses three private members of the runtime. Calling its HandleEvents method from
/// here is safe: the runtime itself calls it from the pool, and also for sockets that turn out not to be
/// ready.</remarks>
internal sealed class RuntimeSockets
{
    private const BindingFlags PrivateStatic = BindingFlags.NonPublic | BindingFlags.Static;
    private const int ReadAndWrite = 3;

    private readonly FieldInfo _threads;
    private readonly FieldInfo _sockets;
    private readonly MethodInvoker _handleEvents;
    private readonly object _events;

    private RuntimeSockets(FieldInfo threads, FieldInfo sockets, MethodInfo handleEvents, Type events)
    {
        _threads = threads;
        _sockets = sockets;
        _handleEvents = MethodInvoker.Create(handleEvents);
        _events = Enum.ToObject(events, ReadAndWrite);
    }

    /// <summary>The number of socket threads. Reading it starts them.</summary>
    public int ThreadCount => ((Array)_threads.GetValue(null)!).Length;

    /// <summary>The runtime's own table of sockets. Free places are null.</summary>
    public object?[] All => (object?[])_sockets.GetValue(null)!;

    /// <summary>Returns null on Windows, and with a runtime that is built differently.</summary>
    public static RuntimeSockets? Find()
    {
        // The names are literals, so that the native compiler keeps these members.
        Type? engine = Type.GetType("System.Net.Sockets.SocketAsyncEngine, System.Net.Sockets");
        Type? context = Type.GetType("System.Net.Sockets.SocketAsyncContext, System.Net.Sockets");
        FieldInfo? threads = engine?.GetField("s_engines", PrivateStatic);
        FieldInfo? sockets = engine?.GetField("s_registeredContexts", PrivateStatic);
        MethodInfo? handleEvents = context?.GetMethod("HandleEvents");
        return threads is { FieldType.IsArray: true } && sockets is not null
            && sockets.FieldType.GetElementType() == context
            && handleEvents?.GetParameters() is [{ ParameterType: { IsEnum: true } events }]
            ? new RuntimeSockets(threads, sockets, handleEvents, events)
            : null;
    }

    /// <summary>Tries the pending operations of a socket from <see cref="All"/>. Those that complete continue on the
    /// calling thread or in the pool.</summary>
    public void Continue(object socket) => _handleEvents.Invoke(socket, _events);
}
