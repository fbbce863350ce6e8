namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>An application for which the page has a way back to the right state after the loss of its cluster.
/// </summary>
internal abstract class StatefulApplication(string name, Workbench bench) : Application(name, bench)
{
    /// <summary>Does what an operator does from time to time, while the input flows.</summary>
    public virtual Task SaveAsync() => Task.CompletedTask;

    /// <summary>Starts on a copy that was made while it ran.</summary>
    public abstract Task RecoverAsync(string bootstrap);
}
