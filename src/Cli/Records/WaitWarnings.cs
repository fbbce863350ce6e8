namespace KRaftSharp.Cli.Records;

/// <summary>Warns once of each wait of a client, which would otherwise look like a topic or an input without news.
/// </summary>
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
