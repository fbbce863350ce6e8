using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>What one run of a command works with: its parsed arguments, the settings of its clients, and its
/// output.</summary>
/// <remarks>They share one object because a run has state that spans them. All its clients use one reading of the
/// config file and one login, and an item that it skips changes the exit code.</remarks>
internal sealed class ToolContext(ParseResult arguments, ClusterOptions options, string path)
{
    private static readonly TimeSpan DefaultDetailTimeout = TimeSpan.FromSeconds(3);

    private readonly Lazy<Profile?> _profile = new(() => options.ProfileOf(arguments));
    private Dictionary<string, string>? _properties;
    private SaslOptions? _login;
    private string? _lastCause;

    public ParseResult Arguments => arguments;

    /// <summary>The command's name, such as <c>groups delete</c>.</summary>
    public string Command => path;

    public ToolConfiguration Configuration => (ToolConfiguration)arguments.InvocationConfiguration;

    public Screen Screen => new(Configuration, options.FormatOf(arguments));

    /// <summary>The exit code of a command that continued after an error.</summary>
    public int ExitCode { get; set; }

    /// <summary>The outage that the command's admin clients have found.</summary>
    public OutageNotice Outage { get; } = new();

    /// <summary>The observer of the command's clients.</summary>
    public ClusterWatch Cluster => field ??= new(NameGuessedCluster, Warn) { WaitsForQuota = !HasTimeout };

    /// <summary>The bootstrap servers in use.</summary>
    public string Servers => _properties?["bootstrap.servers"] ?? "";

    /// <summary>True if the bootstrap servers are the default addresses of a cluster on this machine.</summary>
    public bool UsesLocalCluster => Servers == options.LocalServers;

    /// <summary>True if <c>--timeout-ms</c> is on the command line.</summary>
    public bool HasTimeout => options.HasTimeout(Arguments);

    /// <summary>The wait for figures that a command can do without, such as sizes on a broker that has just died.
    /// </summary>
    public TimeSpan DetailTimeout => HasTimeout ? HttpLogin.TimeoutOf(Config(warns: false)) : DefaultDetailTimeout;

    /// <summary>The properties of the client config; empty until a client has been made.</summary>
    public IReadOnlyDictionary<string, string> Properties => _properties ?? [];

    public Profile? Profile => _profile.Value;

    /// <summary>
    /// Returns an environment variable that holds an address. Returns null if the command has a profile, because the
    /// profile replaces all such variables.
    /// </summary>
    public string? Variable(string name) => Profile is null ? options.Variable(name) : null;

    public bool IsGiven(Option option) => Arguments.GetResult(option) is { Implicit: false };

    public T? Value<T>(Option<T> option) => Arguments.GetValue(option);

    public T? Value<T>(Argument<T> argument) => Arguments.GetValue(argument);

    public T Required<T>(Argument<T> argument) => Arguments.GetRequiredValue(argument);

    /// <summary>Reads the time of an option, and prints the time that it means.</summary>
    /// <exception cref="FormatException">The text is no time, or is ambiguous.</exception>
    public DateTimeOffset Time(string text)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return Announce(text, TimeText.Parse(text.TrimStart('@'), now, TimeZoneInfo.Local), now);
    }

    /// <summary>Like <see cref="Time"/>, for an option that takes only an age.</summary>
    public DateTimeOffset TimeAgo(string age)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        long ticks = Math.Clamp(
            Quantities.ParseDuration(age).Ticks, (now - DateTimeOffset.MaxValue).Ticks,
            (now - DateTimeOffset.UnixEpoch).Ticks);
        return Announce(age, now.AddTicks(-ticks), now);
    }

    /// <summary>Returns the properties for a new client. The file is read once, because it can be a pipe.</summary>
    /// <param name="warns">False to print no warnings about the config, as for a command's second client, which would
    /// report the keys of the first client as unknown.</param>
    public ClientConfig Config(bool warns = true) => new(
        Arguments, new(_properties ??= ReadProperties()), warns ? Warn : static _ => { })
    {
        ShareLogin = login => _login ??= login,
        Observer = Cluster,
    };

    /// <param name="warns">False for a client that only assists a command, such as one that prints records. It prints
    /// no warnings about the config, and an outage that it finds does not make the command fail.</param>
    public KafkaAdmin Admin(bool warns = true)
    {
        AdminOptions admin = Config(warns).Build(AdminOptions.FromProperties);
        Outage.FailsCommand |= warns;
        return KafkaAdmin.Create(admin with
        {
            Outages = new OutageOptions(Outage.Observe, ClusterOptions.ServersOfOneCluster(Servers)),
        });
    }

    /// <summary>
    /// Creates an admin client for requests beside the command's main work, such as those for a warning or an optional
    /// column. It has a timeout of its own, and reports no outage.
    /// </summary>
    public KafkaAdmin SideAdmin(TimeSpan timeout) =>
        KafkaAdmin.Create(Config(warns: false).Build(AdminOptions.FromProperties) with { ApiTimeout = timeout });

    /// <summary>Returns the successful results. The others are reported and make the command end with 1.</summary>
    /// <param name="kind">The word for a key, such as <c>partition</c>.</param>
    public Dictionary<TKey, TValue> SkipFailed<TKey, TValue>(
        string kind, IEnumerable<KeyValuePair<TKey, Outcome<TValue>>> results)
        where TKey : notnull
    {
        Dictionary<TKey, TValue> values = [];
        foreach ((TKey key, Outcome<TValue> result) in results)
        {
            if (result.IsOk)
            {
                values[key] = result.Value;
            }
            else
            {
                Skip($"{kind} '{key}'", result);
            }
        }

        return values;
    }

    /// <summary>Reports an item that the command leaves out, and makes the command end with 1.</summary>
    public void Skip(string item, Outcome result)
    {
        string? hint = ExitCode == 0 ? Hints.For(result.Error, result.Text, Servers) : null;
        CommandErrors.PrintError(this, $"skipped {item}: {result.Text}", result.Error, hint);
        ExitCode = CommandErrors.Failed;
    }

    /// <summary>Reports that a list of groups or transactions is incomplete, if a coordinator is unavailable.</summary>
    public void ReportGap(Outcome coordinators)
    {
        if (!coordinators.IsOk)
        {
            Skip("a part of the list", coordinators);
        }
    }

    /// <summary>Prints successful changes to standard output and failures to standard error.</summary>
    /// <returns>The command's exit code.</returns>
    public int Finish(ChangeReport changes)
    {
        Screen.Show(changes);

        // Programs read the errors in JSON, so there each item has its own, with its hint.
        HashSet<string?> told = [];
        foreach ((string message, ErrorCode error, string? own) in changes.Failures(merges: !Screen.IsJson))
        {
            string? hint = own ?? Hints.For(error, message, Servers);
            CommandErrors.PrintError(this, message, error, told.Add(hint) || Screen.IsJson ? hint : null);
            ExitCode = CommandErrors.Failed;
        }

        return ExitCode;
    }

    /// <summary>Prints the only change of a command.</summary>
    public int Done(string sentence, params (string Name, Cell Value)[] fields)
    {
        ChangeReport changes = new();
        changes.Done(sentence, fields);
        return Finish(changes);
    }

    /// <summary>Writes a line to standard error, prefixed with the command name.</summary>
    public void Warn(string message) =>
        Configuration.Error.WriteLine($"kraftsharp {path}: {VisibleText.Line(message.ReplaceLineEndings(" "))}");

    /// <summary>Returns false if the cause has just been printed, as for another partition of the same broker.
    /// </summary>
    public bool IsNewCause(string cause) => Interlocked.Exchange(ref _lastCause, cause) != cause;

    private DateTimeOffset Announce(string text, DateTimeOffset time, DateTimeOffset now)
    {
        Warn($"'{text.TrimStart('@')}' means {TimeText.Describe(time, now, TimeZoneInfo.Local)}");
        return time;
    }

    private void NameGuessedCluster(string id, BrokerAddress address)
    {
        if (ClusterOptions.IsGuess(Servers) && !CommandTable.OnlyReads(path))
        {
            Warn($"using cluster {id} at {address}");
        }
    }

    private Dictionary<string, string> ReadProperties()
    {
        if (Profile is { } profile && Configuration.IsErrorTerminal && !options.HasProfile(Arguments))
        {
            Warn($"using profile {profile.Name}");
        }

        return options.ReadProperties(Arguments, Profile, Warn);
    }
}
