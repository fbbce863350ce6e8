using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>Tells the user what a change will do, before a command makes it. Depending on the <c>EffectKind</c> of each
/// effect, it warns, asks for consent, or refuses.</summary>
internal sealed class Confirmation
{
    public Option<bool> Yes { get; } = new("--yes", "-y")
    {
        Description = "Do not ask for confirmation. A script needs this for a dangerous change",
    };

    /// <summary>
    /// True if a person is likely to read the warnings. Only then is it worth sending extra requests to work them out.
    /// </summary>
    public static bool IsWatched(ToolContext context) =>
        context.Configuration.CanAsk || context.Configuration.IsErrorTerminal;

    /// <summary>Prints effects that need no consent.</summary>
    /// <returns>The report for the results, which knows the items that do not change.</returns>
    /// <exception cref="ToolException">The request has a mistake.</exception>
    public static ChangeReport Tell(ToolContext context, params IEnumerable<Effect> effects)
    {
        Effect[] all = [.. effects];
        if (all.Where(one => one.Kind == EffectKind.Mistake).Select(one => one.Text).ToArray() is [_, ..] mistakes)
        {
            throw new ToolException(string.Join(' ', mistakes), "correct the name; nothing was changed");
        }

        foreach (string text in all.Select(effect => effect.Text).Distinct())
        {
            context.Warn($"warning: {text}");
        }

        return new ChangeReport { Unchanged = all.Select(effect => effect.Item).OfType<object>().ToHashSet() };
    }

    /// <summary>Like <see cref="Tell"/>. On a terminal it then asks before a loss (of data that the request names) or a
    /// harm (damage beyond that). In a script, a loss needs no consent, and a harm needs <see cref="Yes"/>.</summary>
    /// <exception cref="ToolException">The request has a mistake, or the user has not agreed.</exception>
    public Task<ChangeReport> ReviewAsync(
        ToolContext context, IEnumerable<Effect> effects, bool isDryRun, CancellationToken cancellation) =>
        ReviewAsync(context, effects, [], isDryRun, cancellation);

    /// <summary>
    /// Reviews a change of topics. It fails if one of the topics is created anew while the user is being asked, because
    /// the user has agreed to a change of the old topic.
    /// </summary>
    public async Task<ChangeReport> ReviewAsync(
        ToolContext context, IEnumerable<Effect> effects, IEnumerable<string> topics, bool isDryRun,
        CancellationToken cancellation)
    {
        Effect[] all = [.. effects];
        ChangeReport changes = Tell(context, all);
        bool harms = all.Any(effect => effect.Kind == EffectKind.Harm);
        if (context.Value(Yes) || !(harms || all.Any(effect => effect.Kind == EffectKind.Loss)))
        {
            return changes;
        }

        if (isDryRun)
        {
            if (harms)
            {
                context.Warn("without a terminal, the real run refuses this unless you add --yes");
            }
        }
        else if (context.Configuration.CanAsk ? !await AskAsync(context, [.. topics.Distinct()], cancellation) : harms)
        {
            throw new ToolException("nothing was changed", "--yes makes the change without a question");
        }

        return changes;
    }

    private static async Task<bool> AskAsync(ToolContext context, string[] topics, CancellationToken cancellation)
    {
        if (topics.Length == 0)
        {
            return await AskAsync(context, cancellation);
        }

        await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
        var before = await side.Topics.DescribeAsync(topics, cancellation);
        if (!await AskAsync(context, cancellation))
        {
            return false;
        }

        var after = await side.Topics.DescribeAsync(topics, cancellation);
        return Array.Find(topics, IsNew) is { } name
            ? throw new ToolException(
                $"topic '{name}' was created anew while the question was open", "nothing was changed; try again")
            : true;

        bool IsNew(string topic) => after[topic].IsOk && (before[topic].IsOk
            ? before[topic].Value.Id != after[topic].Value.Id
            : before[topic].Error == ErrorCode.UnknownTopicOrPartition);
    }

    public static async Task<bool> AskAsync(ToolContext context, CancellationToken cancellation)
    {
        await context.Configuration.Error.WriteAsync("Continue? [y/N] ", CancellationToken.None);
        using StreamReader input = new(context.Configuration.InputStream, leaveOpen: true);

        // A read from a terminal does not end when it is cancelled, so only the wait for it is cancelled.
        string? line = await Task.Run(input.ReadLine, cancellation).WaitAsync(cancellation);
        return line?.Trim().ToLowerInvariant() is "y" or "yes";
    }
}
