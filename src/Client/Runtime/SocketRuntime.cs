namespace KRaftSharp.Client.Network;

/// <summary>Creates the production runtime: sockets, the system clock and the thread pool.</summary>
internal static class SocketRuntime
{
    public static ClientRuntime Create(ClientOptions options) => new(
        new SocketConnector(options),
        TimeProvider.System,
        (ulong)Random.Shared.NextInt64(),
        TaskCreationOptions.RunContinuationsAsynchronously,
        Start)
    {
        WriteError = static line => Console.Error.WriteLine(line),
    };

    // A loop serves all callers, so it must not keep the AsyncLocal values of the one that has started it.
    private static Task Start(Func<Task> loop)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(loop);
        }
    }
}
