using System.CommandLine;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli.Backups;

/// <summary><c>--max-stall</c>: the deadline of the backup commands that run unattended.</summary>
internal sealed class StallOption : Option<string?>
{
    private const string Default = "15m";

    public StallOption()
        : base("--max-stall") =>
        (Description, HelpName) = ($"Fail after this time without progress (default: {Default})", "duration");

    public TimeSpan Read(ToolContext context)
    {
        TimeSpan limit = Quantities.ParseDuration(context.Value(this) ?? Default);
        Usage.RejectIf(
            limit < TimeSpan.FromSeconds(1) || limit > TimeSpan.FromDays(365), "--max-stall must be from 1s to 365d");
        return limit;
    }
}
