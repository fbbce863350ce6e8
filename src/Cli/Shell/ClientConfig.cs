using System.CommandLine;
using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Cli;

/// <summary>The properties of one client of the tool. An option on the command line overrides
/// <c>--command-config</c>, which overrides the option's default.</summary>
/// <param name="warn">Receives a line for each key without effect.</param>
internal sealed class ClientConfig(ParseResult arguments, Dictionary<string, string> properties, Action<string> warn)
{
    public const string TimeoutKey = "default.api.timeout.ms";
    public const string RegistryLoginKey = "basic.auth.user.info";
    private const string RegistryPrefix = "schema.registry.";

    /// <summary>Replaces the login with that of the command's first client, so that all use one bearer token.</summary>
    public Func<SaslOptions?, SaslOptions?> ShareLogin { get; init; } = static login => login;

    /// <summary>Follows the clients that are made from this config.</summary>
    public IClientObserver? Observer { get; init; }

    /// <summary>The value of a key; null removes it.</summary>
    public string? this[string key]
    {
        get => properties.GetValueOrDefault(key)?.Trim();
        set
        {
            properties.Remove(key);
            if (value is not null)
            {
                properties[key] = value;
            }
        }
    }

    /// <summary>
    /// Sets a key to the value of an option. The option's default is used only if <c>--command-config</c> lacks the
    /// key.
    /// </summary>
    public ClientConfig Bind<T>(string key, Option<T> option)
    {
        if ((arguments.GetResult(option) is { Implicit: false } || this[key] is null)
            && arguments.GetValue(option) is { } value)
        {
            this[key] = Convert.ToString(value, CultureInfo.InvariantCulture);
        }

        return this;
    }

    /// <summary>Makes a consumer also read aborted records, unless <c>--command-config</c> says otherwise.</summary>
    public ClientConfig ReadingUncommitted()
    {
        this["isolation.level"] ??= "read_uncommitted";
        return this;
    }

    /// <summary>Removes keys that the command cannot use, with a warning.</summary>
    public ClientConfig Ignore(string situation, params string[] keys)
    {
        foreach (string key in keys.Where(properties.Remove))
        {
            warn($"--command-config: {key} has no effect {situation}");
        }

        return this;
    }

    /// <summary>Returns the config in which <c>schema.registry.KEY</c> overrides KEY.</summary>
    public ClientConfig ForRegistry() => new(
        arguments,
        properties.Where(one => IsRegistryKey(one.Key))
            .Select(one => KeyValuePair.Create(one.Key.Replace(RegistryPrefix, ""), one.Value))
            .UnionBy(properties, one => one.Key).ToDictionary(),
        _ => { });

    /// <summary>Makes the options with a client's <c>FromProperties</c>.</summary>
    public T Build<T>(Func<IEnumerable<KeyValuePair<string, string>>, ILoggerFactory?, T> read)
        where T : ClientOptions
    {
        string client = typeof(T).Name.Replace("Options", "", StringComparison.Ordinal).ToLowerInvariant();
        using Warnings warnings = new(message => warn($"--command-config, {client} client: {message}"))
        {
            SkipsKey = ClientKeys.IsForAnother<T>,
        };
        T options = read(properties.Where(one => !IsRegistryKey(one.Key)), warnings);
        return options with
        {
            Loggers = NullLoggerFactory.Instance,
            Sasl = ShareLogin(options.Sasl),
            Observer = Observer,
        };
    }

    private static bool IsRegistryKey(string key) =>
        key is RegistryLoginKey or "basic.auth.credentials.source"
        || key.StartsWith(RegistryPrefix, StringComparison.Ordinal);

    /// <summary>Passes the warnings and errors of a client to a callback.</summary>
    internal sealed class Warnings(Action<string> write) : ILoggerFactory, ILogger
    {
        /// <summary>Selects the config keys whose warnings are dropped.</summary>
        public Func<string, bool> SkipsKey { get; init; } = static _ => false;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel) && !(state is IEnumerable<KeyValuePair<string, object?>> values
                && values.Any(one => one is { Key: "Key", Value: string key } && SkipsKey(key))))
            {
                write(formatter(state, exception));
            }
        }

        public void Dispose()
        {
        }
    }
}
