namespace KRaftSharp.Protocol.Primitives;

/// <summary>A violated invariant. Caught only by the handler that stops the process.</summary>
public sealed class InvariantViolationException : Exception
{
    public InvariantViolationException(string message)
        : base("Invariant broken: " + message)
    {
    }
}
