using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>Tells the user of a command, once, that the cluster has no active controller: as the cause of an error,
/// or as a warning about the output.</summary>
internal sealed class OutageNotice
{
    private static readonly TimeSpan LookTimeout = TimeSpan.FromMilliseconds(1500);

    private volatile Outage? _current;
    private bool _isExplained;

    public Outage? Current => _current;

    /// <summary>True if the command prints the cluster's state, which a script must not take as current.</summary>
    public bool FailsCommand { get; set; }

    public void Observe(Outage? outage) => _current = outage;

    /// <summary>Returns the cause of the outage, or null if there is none or it has been printed.</summary>
    public string? Explain()
    {
        string? cause = _isExplained ? null : Current?.Message;
        _isExplained |= cause is not null;
        return cause;
    }

    /// <summary>Returns the hint for an error that the outage explains.</summary>
    public string? HintFor(ErrorCode error) => Current is not null && ErrorCodes.IsRetriable(error)
        ? "'kraftsharp cluster health' shows the state; the page Emergencies of the manual has the procedures"
        : null;

    /// <summary>
    /// After a retriable error, asks the cluster whether it has no active controller. Admin clients find that out by
    /// themselves, but producers and consumers do not.
    /// </summary>
    public async Task LookAsync(ToolContext context, ErrorCode error)
    {
        if (FailsCommand || Current is not null || context.Servers.Length == 0 || !ErrorCodes.IsRetriable(error))
        {
            return;
        }

        using CancellationTokenSource limit = new(LookTimeout);
        try
        {
            await using KafkaAdmin admin = context.Admin(warns: false);
            await admin.Cluster.DescribeAsync(cancellation: limit.Token);
        }
        catch (Exception failure) when (failure is KafkaException or OperationCanceledException)
        {
            // The command's own error is the one to report.
        }
    }

    /// <summary>Warns that the output of a command may be outdated, unless an error has named the outage already.
    /// Returns the lowest exit code that the command may end with.</summary>
    public int Finish(ToolContext context)
    {
        if (Current is not { } outage)
        {
            return 0;
        }

        if (!_isExplained)
        {
            CommandErrors.PrintError(
                context, $"the metadata is from {Cell.Time(outage.MetadataTimeMs ?? -1).Text} and may be outdated",
                ErrorCode.None, null);
        }

        return FailsCommand && outage.IsMajorityLost ? CommandErrors.Failed : 0;
    }
}
