using System.CommandLine;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Cli.Cluster;

/// <summary><c>profiles</c>: stores the addresses and client configs of clusters under names.</summary>
internal static partial class ProfilesCommand
{
    public static Command Create(ClusterOptions options)
    {
        Command command = new("profiles", "Store the addresses and credentials of clusters under names")
        {
            Set(options), List(options), Use(options), Delete(options),
        };
        command.Aliases.Add("profile");
        return options.AddFormatTo(command);
    }

    private static Command Set(ClusterOptions options)
    {
        Argument<string> name = NameArgument<string>(options);
        Option<string?> servers = Part(
            "--bootstrap-server", "servers",
            "Brokers as comma-separated host:port (default for a new profile: those of --command-config)", "-b");
        Option<string?> config = Part("--command-config", "file", "Client properties file; only its path is stored");
        Option<string?> admin = Part("--admin", "urls", "Admin endpoint URLs (default: from the brokers' settings)");
        Option<string?> registry = Part("--registry", "urls", "Registry URLs (default: from the brokers' settings)");
        Command set = new("set", "Create a profile, or change parts of it. An empty value removes a part")
        {
            name, servers, config, admin, registry,
        };
        return Change(set, options, (context, file) =>
        {
            string key = context.Required(name);
            Usage.RejectIf(!Name().IsMatch(key), "a profile's name has only letters, digits, '.', '_' and '-'");
            Profile? old = file.Profiles.FirstOrDefault(one => one.Name == key);
            Usage.RejectIf(
                context.Value(config) is { Length: > 0 } given && !File.Exists(given),
                $"there is no file {context.Value(config)}");
            string? path = Merge(config, old?.CommandConfig);
            string brokers = Merge(servers, old?.BootstrapServer) ?? ServersOf(context, path)
                ?? throw new ArgumentException("a profile needs the address of a broker: add -b HOST:PORT, or a "
                    + "--command-config with bootstrap.servers");
            Array.ForEach(brokers.Split(',', StringSplitOptions.RemoveEmptyEntries), one => BrokerAddress.Parse(one));
            Profile profile = new(key, brokers)
            {
                CommandConfig = path is null ? null : Path.GetFullPath(path),
                Admin = Merge(admin, old?.Admin),
                Registry = Merge(registry, old?.Registry),
            };
            return (file with { Profiles = [.. file.Profiles.Where(one => one != old), profile] }, key,
                $"saved profile {key}");

            string? Merge(Option<string?> option, string? before) =>
                (context.Value(option) ?? before) is { Length: > 0 } value ? value : null;
        });
    }

    private static string? ServersOf(ToolContext context, string? path) => path is null
        ? null
        : PropertyFile.Parse(PropertyWarnings.Read(path, context.Warn))
            .Where(one => one.Key == "bootstrap.servers").Select(one => one.Value.Trim())
            .LastOrDefault(servers => servers.Length > 0);

    private static Command List(ClusterOptions options) => new Command("list", "List the profiles").Run(
        options, (context, _) =>
        {
            ProfileFile file = ProfileFile.Read(options.ProfilesPath);
            Report report = new("profile", "default", "bootstrap server", "command config", "admin", "registry")
            {
                Empty = "there are no profiles; 'kraftsharp profiles set NAME -b HOST:PORT' creates one",
            };
            foreach (Profile one in file.Profiles.OrderBy(one => one.Name, StringComparer.Ordinal))
            {
                report.Add(
                    one.Name, one.Name == file.Default, one.BootstrapServer, one.CommandConfig,
                    WithoutLogins(one.Admin), WithoutLogins(one.Registry));
            }

            context.Screen.Show(report);
            return Task.FromResult(0);
        });

    private static Command Use(ClusterOptions options)
    {
        Argument<string?> name = NameArgument<string?>(options);
        name.Arity = ArgumentArity.ZeroOrOne;
        Option<bool> none = new("--none") { Description = "Use the cluster on this machine again" };
        Command use = new("use", "Choose the profile of commands that name no cluster") { name, none };
        return Change(use, options, (context, file) => (context.Value(name), context.Value(none)) switch
        {
            ({ } key, false) => (file with { Default = file.Get(key).Name }, key, $"the default profile is {key}"),
            (null, true) => (file with { Default = null }, null, "there is no default profile"),
            _ => throw new ArgumentException("give a profile's name, or --none"),
        });
    }

    private static Command Delete(ClusterOptions options)
    {
        Argument<string> name = NameArgument<string>(options);
        return Change(new("delete", "Delete a profile; its properties file stays") { name }, options, (context, file) =>
        {
            string key = file.Get(context.Required(name)).Name;
            ProfileFile rest = new(
                [.. file.Profiles.Where(one => one.Name != key)], file.Default == key ? null : file.Default);
            return (rest, key, $"deleted profile {key}");
        });
    }

    private static Command Change(
        Command command, ClusterOptions options,
        Func<ToolContext, ProfileFile, (ProfileFile File, string? Name, string Sentence)> change) =>
        command.Run(options, (context, _) =>
        {
            (ProfileFile file, string? name, string sentence) = change(context, ProfileFile.Read(options.ProfilesPath));
            file.Write(options.ProfilesPath);
            return Task.FromResult(context.Done(sentence, ("profile", name)));
        });

    private static Argument<T> NameArgument<T>(ClusterOptions options)
    {
        Argument<T> name = new("name") { Description = "Profile name" };
        name.CompleteWith(Completions.Profiles(options));
        return name;
    }

    private static Option<string?> Part(string name, string helpName, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = helpName };

    // A password can contain any character, so everything up to the last @ is hidden.
    private static string? WithoutLogins(string? urls) => urls is null ? null : Login().Replace(urls, "$1***@", 1);

    [GeneratedRegex(@"^(\w+://)?.*@", RegexOptions.Singleline)]
    private static partial Regex Login();

    [GeneratedRegex(@"^\w[\w.-]*\z")]
    private static partial Regex Name();
}
