namespace KRaftSharp.Cli.Records;

/// <summary>Warns once of each wait of a consumer, which would otherwise look like a topic without news.</summary>
internal sealed class WaitWarnings(ToolContext context)
{
    private bool _isWaiting;

    public void Update(string? waitReason)
    {
        if (waitReason is not null && !_isWaiting)
        {
            context.Warn($"waiting for {waitReason}");
        }

        _isWaiting = waitReason is not null;
    }
}
