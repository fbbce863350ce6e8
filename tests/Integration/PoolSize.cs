using System.Runtime.CompilerServices;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Integration;

internal static class PoolSize
{
    /// <summary>Nodes and mocks share the thread pool with tests that block. On a busy machine the pool would take
    /// seconds for each new thread, so it gets a minimum, as in a server's process.</summary>
    [ModuleInitializer]
    public static void Raise() => ServerRun.RaiseMinThreads(32);
}
