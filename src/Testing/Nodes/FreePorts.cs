namespace KRaftSharp.Testing.Nodes;

/// <summary>The loopback ports for the nodes of this process. Thread-safe.</summary>
internal static class FreePorts
{
    // Ports 20,000 to 31,999 are below the ephemeral range, so no outgoing connection takes one.
    private static readonly PortRotation Ports = new(first: 20_000, blocks: 240, heldBlocks: 20);

    /// <exception cref="IOException">No port can be bound.</exception>
    public static int Next() => Ports.Next();
}
