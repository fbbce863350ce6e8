namespace KRaftSharp.Schemas.Text;

internal enum LimitKind
{
    Steps,
    Memory,
    Output,
}

/// <summary>The input may be valid, but it needs more than its caller allows.</summary>
internal sealed class LimitException(LimitKind kind, string message) : FormatException(message)
{
    public LimitKind Kind => kind;
}
