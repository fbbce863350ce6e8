namespace KRaftSharp.Tests;

/// <summary>A fact that is skipped if the machine lacks something.</summary>
public sealed class FactNeedingAttribute : FactAttribute
{
    /// <inheritdoc cref="Needs.FirstMissing"/>
    public FactNeedingAttribute(Type owner, params string[] needs) => Skip = Needs.FirstMissing(owner, needs);
}
