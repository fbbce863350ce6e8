namespace KRaftSharp.Cli.Records;

/// <summary>Prints one warning each time a producer or consumer begins to wait for the cluster. Without it, the user
/// could not tell such a wait from a topic or an input that has no new records.</summary>
internal sealed class WaitWarnings(ToolContext context, string? hint = null)
{
    private bool _isWaiting;

    /// <param name="betterHint">Replaces the usual hint.</param>
    public Task UpdateAsync(string? waitReason, string? betterHint = null)
    {
        bool isNew = waitReason is not null && !_isWaiting;
        _isWaiting = waitReason is not null;
        return isNew
            ? CommandErrors.PrintWaitAsync(context, $"waiting for {waitReason}", betterHint ?? hint)
            : Task.CompletedTask;
    }
}
