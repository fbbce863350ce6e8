namespace KRaftSharp.Tests.Interop.Clients;

/// <summary>A theory that is skipped without shellcheck and the TypeScript compiler.</summary>
public sealed class CheckersTheoryAttribute : TheoryAttribute
{
    public CheckersTheoryAttribute() => Skip = Installed.Checkers;
}
