using System.CommandLine;
using System.CommandLine.Completions;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli;

/// <summary>Fetches names from the cluster for shell completion. Returns none after a short timeout.</summary>
internal static class Completions
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromMilliseconds(800);

    public static Func<CompletionContext, IEnumerable<CompletionItem>> Topics(ClusterOptions options) =>
        Of(options, async admin => (await admin.Topics.ListAsync()).Select(topic => topic.Name));

    public static Func<CompletionContext, IEnumerable<CompletionItem>> Groups(ClusterOptions options) =>
        Of(options, async admin => (await admin.Groups.ListAvailableAsync()).Select(group => group.Id));

    public static Func<CompletionContext, IEnumerable<CompletionItem>> Transactions(ClusterOptions options) =>
        Of(options, async admin => (await admin.Transactions.ListAvailableAsync()).Select(one => one.TransactionalId));

    public static Func<CompletionContext, IEnumerable<CompletionItem>> Profiles(ClusterOptions options) =>
        Of(_ => ProfileFile.Read(options.ProfilesPath).Profiles.Select(profile => profile.Name));

    /// <summary>Adds a completion source. Also sets the help name, or the help would list all completions.</summary>
    public static void CompleteWith(
        this Argument argument, Func<CompletionContext, IEnumerable<CompletionItem>> source)
    {
        argument.HelpName ??= argument.Name;
        argument.CompletionSources.Add(source);
    }

    /// <inheritdoc cref="CompleteWith(Argument, Func{CompletionContext, IEnumerable{CompletionItem}})"/>
    public static void CompleteWith(this Option option, Func<CompletionContext, IEnumerable<CompletionItem>> source)
    {
        option.HelpName ??= option.Name.TrimStart('-');
        option.CompletionSources.Add(source);
    }

    private static Func<CompletionContext, IEnumerable<CompletionItem>> Of(
        ClusterOptions options, Func<KafkaAdmin, Task<IEnumerable<string>>> list) =>
        Of(context => FetchNamesAsync(options, context, list).GetAwaiter().GetResult());

    private static Func<CompletionContext, IEnumerable<CompletionItem>> Of(
        Func<CompletionContext, IEnumerable<string>> list) => context =>
        {
            try
            {
                return [.. list(context)
                    .Where(name => name.StartsWith(context.WordToComplete, StringComparison.Ordinal))
                    .Where(name => VisibleText.Line(name) == name).Select(name => new CompletionItem(name))];
            }
            catch (Exception error) when (error is KafkaException or ArgumentException or IOException
                or UnauthorizedAccessException or InvalidDataException or InvalidOperationException or ToolException)
            {
                return [];
            }
        };

    private static async Task<IEnumerable<string>> FetchNamesAsync(
        ClusterOptions options, CompletionContext context, Func<KafkaAdmin, Task<IEnumerable<string>>> list)
    {
        AdminOptions known = AdminOptions.FromProperties(
            options.ReadProperties(context.ParseResult, options.ProfileOf(context.ParseResult), static _ => { }));
        await using KafkaAdmin admin = KafkaAdmin.Create(known with
        {
            BootstrapTimeout = TimeSpan.Zero,
            ApiTimeout = LookupTimeout,
            ConnectTimeout = LookupTimeout,
            RequestTimeout = LookupTimeout,
        });
        return await list(admin);
    }
}
