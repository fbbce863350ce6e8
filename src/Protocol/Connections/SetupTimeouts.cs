namespace KRaftSharp.Protocol.Connections;

/// <summary>The time that all steps of a connection's setup may take together (KIP-601).</summary>
/// <param name="InitialMs">socket.connection.setup.timeout.ms.</param>
/// <param name="MaxMs">socket.connection.setup.timeout.max.ms.</param>
public sealed record SetupTimeouts(long InitialMs, long MaxMs)
{
    public static SetupTimeouts Default { get; } = new(10_000, 30_000);

    /// <summary>Returns the limit in milliseconds. It doubles with each failure in a row.</summary>
    public long After(int failures) => (long)Math.Clamp(
        Math.Min(InitialMs * Math.Pow(2, Math.Min(failures, 30)), Math.Max(InitialMs, MaxMs)), 1, int.MaxValue);
}
