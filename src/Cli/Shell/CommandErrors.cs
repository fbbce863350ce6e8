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
        string? cause = context.Outage.Explain();
        hint = context.Outage.HintFor(error) ?? hint;
        if (context.Screen.IsJson)
        {
            context.Configuration.Error.WriteLine(ToJson(cause is null ? message : $"{message}. {cause}", error, hint));
            return;
        }

        context.Warn(error == ErrorCode.None ? message : $"{message} ({ErrorCodes.KafkaName(error)})");
        if (cause is not null)
        {
            context.Configuration.Error.WriteLine($"  cause: {VisibleText.Line(cause)}");
        }

        if (hint is not null)
        {
            context.Configuration.Error.WriteLine($"  hint: {VisibleText.Line(hint)}");
        }
    }

    private static async Task<int> GuardAsync(
        ToolContext context,
        Func<ToolContext, CancellationToken, Task<int>> action,
        CancellationToken cancellation)
    {
        try
        {
            int code = Math.Max(await action(context, cancellation), context.ExitCode);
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
            PrintError(context, error.Message, ErrorCode.None, Hints.ForInput(error.Message, context.Properties));
            return UsageError;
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
