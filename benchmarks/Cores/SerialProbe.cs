namespace KRaftSharp.Benchmarks.Cores;

/// <summary>The methods that a <see cref="ProbedTool"/> calls, inside the measured node.</summary>
public static class SerialProbe
{
    public static void Name(object strand, string name) => SerialResource.Of(strand, name);

    public static void Enter(object? owner) =>
        ThreadAccount.Current.Enter(owner is null ? null : SerialResource.Of(owner));

    /// <summary>Enters a receive loop. A socket thread has received and decrypted the bytes before it continues the
    /// loop, so its time since it left the last resource belongs to this connection too.</summary>
    public static void EnterReceive(object connection) => ThreadAccount.Current.Enter(
        SerialResource.Of(connection), includesGap: !Thread.CurrentThread.IsThreadPoolThread);

    public static void Exit() => ThreadAccount.Current.Exit();

    public static object? CurrentConnection() => ThreadAccount.Current.Connection;

    public static Lock.Scope LockEnterScope(Lock gate, string name)
    {
        SerialResource resource = OfLock(gate, name);
        Lock.Scope scope = gate.EnterScope();
        ThreadAccount.Current.Enter(resource);
        return scope;
    }

    public static bool LockTryEnter(Lock gate, string name)
    {
        bool isTaken = gate.TryEnter();
        if (isTaken)
        {
            ThreadAccount.Current.Enter(OfLock(gate, name));
        }

        return isTaken;
    }

    public static void MonitorEnter(object gate, ref bool isTaken, string name)
    {
        Monitor.Enter(gate, ref isTaken);
        ThreadAccount.Current.Enter(SerialResource.Of(gate, name));
    }

    // Generic, because the compiler warns when a Lock is converted to an object.
    private static SerialResource OfLock<T>(T gate, string name)
        where T : class => SerialResource.Of(gate, name);
}
