using System.CommandLine;

namespace KRaftSharp.Cli;

/// <summary>Warns before a loss of data. On a terminal it also asks; a script continues.</summary>
internal sealed class Confirmation
{
    public Option<bool> Yes { get; } = new("--yes", "-y") { Description = "Do not ask before data is lost" };

    /// <param name="asks">False if the warnings need no consent.</param>
    /// <exception cref="ToolException">The user has not agreed.</exception>
    public async Task WarnAsync(
        ToolContext context, IReadOnlyCollection<string> warnings, bool asks, CancellationToken cancellation)
    {
        foreach (string warning in warnings)
        {
            context.Warn($"warning: {warning}");
        }

        if (!asks || warnings.Count == 0 || !context.Configuration.CanAsk || context.Value(Yes))
        {
            return;
        }

        await context.Configuration.Error.WriteAsync("Continue? [y/N] ");
        using StreamReader input = new(context.Configuration.InputStream, leaveOpen: true);

        // A read from a terminal does not end when it is cancelled.
        string? line = await Task.Run(input.ReadLine, cancellation).WaitAsync(cancellation);
        if (line?.Trim().ToLowerInvariant() is not ("y" or "yes"))
        {
            throw new ToolException("nothing was changed", "--yes continues without the question");
        }
    }
}
