using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>Converts the exceptions of a command to error messages, hints and exit codes.</summary>
internal static class CommandErrors
{
    public const int Failed = 1;
    public const int UsageError = 2;
    public const int Interrupted = 130;

    /// <summary>Sets the action of a cluster command. A failure prints an error and a hint to standard error and sets
    /// the exit code.</summary>
    public static Command Run(
        this Command command, ClusterOptions options, Func<ToolContext, CancellationToken, Task<int>> action)
    {
        command.SetAction((arguments, cancellation) => GuardAsync(
            new ToolContext(arguments, options, PathOf(command)), action, cancellation));
        return command;
    }

    /// <summary>Sets an action that gets an admin client, and leaves its exit code in the context.</summary>
    public static Command Run(
        this Command command, ClusterOptions options, Func<ToolContext, KafkaAdmin, CancellationToken, Task> action) =>
        command.Run(options, async (context, cancellation) =>
        {
            await using KafkaAdmin admin = context.Admin();
            await action(context, admin, cancellation);
            return context.ExitCode;
        });

    /// <summary>Prints an error, as a one-line object if the output format is JSON.</summary>
    public static void PrintError(ToolContext context, string message, ErrorCode error, string? hint)
    {
        (string? cause, hint) = Explain(context, message, error, hint);
        if (context.Screen.IsJson)
        {
            context.Configuration.Error.WriteLine(ToJson(cause is null ? message : $"{message}. {cause}", error, hint));
            return;
        }

        if (hint == Hints.ForNoBroker(context.Servers) && context.UsesLocalCluster
            && context.Cluster.Addresses.AreAllClosed)
        {
            context.Warn($"no local cluster responds (ports {context.Servers.Replace("127.0.0.1:", null)})");
            PrintCause(context, null, "start one with 'kraftsharp dev up', or name another with -b HOST:PORT");
            return;
        }

        context.Warn(error == ErrorCode.None ? message : $"{message} ({ErrorCodes.KafkaName(error)})");
        PrintCause(context, cause, hint);
    }

    /// <summary>Prints that the command waits, or has waited in vain, with the cause if there is a known one.
    /// </summary>
    public static async Task PrintWaitAsync(ToolContext context, string message, string? hint = null)
    {
        await context.Outage.LookAsync(context, ErrorCode.RequestTimedOut);
        (string? cause, hint) = Explain(context, message, ErrorCode.RequestTimedOut, hint);
        ProgressLine.Erase(context.Configuration);
        context.Warn(message);
        PrintCause(context, cause, hint);
    }

    /// <summary>
    /// Returns the cause and the hint to print for an error. What the command's clients have seen, such as a denial or
    /// an unreachable address, comes before the general hint for the error's code.
    /// </summary>
    private static (string? Cause, string? Hint) Explain(
        ToolContext context, string message, ErrorCode error, string? hint)
    {
        ClusterWatch cluster = context.Cluster;
        Diagnosis? found = cluster.Rights.Explain(context.Command, error, message) switch
        {
            { } denial => denial with { Hint = hint ?? denial.Hint },
            _ => context.Outage.Current is null ? cluster.Addresses.Explain(error) : null,
        };
        if (found is not null)
        {
            return context.IsNewCause(found.Cause) || context.Screen.IsJson ? (found.Cause, found.Hint) : default;
        }

        bool isRefuted = cluster.Addresses.HasResponse && hint == Hints.ForNoBroker(context.Servers);
        return (context.Outage.Explain(), context.Outage.HintFor(error) ?? (isRefuted ? Hints.ForSilence : hint));
    }

    private static void PrintCause(ToolContext context, string? cause, string? hint)
    {
        if (cause is not null)
        {
            context.Configuration.Error.WriteLine($"  cause: {VisibleText.Line(cause)}");
        }

        if (hint is not null)
        {
            context.Configuration.Error.WriteLine($"  hint: {VisibleText.Line(hint)}");
        }
    }

    /// <summary>
    /// Runs the action. Cancels it and fails if the cluster with which it began is gone, and another cluster responds
    /// instead.
    /// </summary>
    private static async Task<int> StayAsync(
        ToolContext context, Func<ToolContext, CancellationToken, Task<int>> action, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<string> replaced = context.Cluster.Replaced;
        Task<int> run = action(context, stop.Token);
        await Task.WhenAny(run, replaced);
        if (!replaced.IsCompleted)
        {
            return await run;
        }

        await stop.CancelAsync();
        await ((Task)run).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new ToolException(
            await replaced, "that cluster was not changed; name the right one with -b HOST:PORT, and try again");
    }

    private static async Task<int> GuardAsync(
        ToolContext context,
        Func<ToolContext, CancellationToken, Task<int>> action,
        CancellationToken cancellation)
    {
        try
        {
            int code = Math.Max(await StayAsync(context, action, cancellation), context.ExitCode);
            if (context.Cluster.Addresses.FindMistake() is { } mistake && context.IsNewCause(mistake.Cause))
            {
                context.Warn($"warning: {mistake.Cause}");
                PrintCause(context, null, mistake.Hint);
            }

            return Math.Max(code, context.Outage.Finish(context));
        }
        catch (OutputClosedException)
        {
            return context.ExitCode;
        }
        catch (ToolException error)
        {
            await context.Outage.LookAsync(context, error.Error);
            PrintError(context, error.Message, error.Error, error.Hint);
            return Failed;
        }
        catch (KafkaException error)
        {
            await context.Outage.LookAsync(context, error.Code);
            PrintError(context, error.Message, error.Code, Hints.For(error.Code, error.Message, context.Servers));
            return Failed;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return Interrupted;
        }
        catch (Exception error) when (error is ArgumentException or FormatException)
        {
            PrintError(
                context, PlainErrors.Of(error), ErrorCode.None, Hints.ForInput(error.Message, context.Properties));
            return ErrorJudge.CausesOf(error).Any(cause => cause is UnfitRecordException) ? Failed : UsageError;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            PrintError(context, error.Message, ErrorCode.None, Hints.ForInput(error.Message, context.Properties));
            return Failed;
        }
    }

    private static string ToJson(string message, ErrorCode error, string? hint) => JsonText.Of(json =>
    {
        json.WriteStartObject();
        json.WriteString("error", error == ErrorCode.None ? null : ErrorCodes.KafkaName(error));
        json.WriteString("message", message);
        json.WriteString("hint", hint);
        json.WriteEndObject();
    });

    public static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault(parent => parent is not RootCommand) is { } parent
            ? $"{PathOf(parent)} {command.Name}"
            : command.Name;
}
