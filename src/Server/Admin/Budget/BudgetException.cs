namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The limits of an <see cref="HttpBudget"/> that can reject a request. The metrics count rejections by them.
/// </summary>
internal enum BudgetLimit
{
    /// <summary>One request needs more memory than it can ever get.</summary>
    Request,
    Memory,
    Cpu,
}

/// <summary>Rejects a request that does not fit into the <see cref="HttpBudget"/>.</summary>
internal sealed class BudgetException(BudgetLimit limit, string message) : Exception(message)
{
    public BudgetLimit Limit => limit;

    /// <summary>True if the same request can succeed later.</summary>
    public bool IsTemporary => limit != BudgetLimit.Request;
}
