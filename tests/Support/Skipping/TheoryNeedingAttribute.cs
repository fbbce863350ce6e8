namespace KRaftSharp.Tests;

/// <summary>A theory that is skipped if the machine lacks something.</summary>
public sealed class TheoryNeedingAttribute : TheoryAttribute
{
    /// <inheritdoc cref="Needs.FirstMissing"/>
    public TheoryNeedingAttribute(Type owner, params string[] needs) => Skip = Needs.FirstMissing(owner, needs);
}
