using System.Collections;
using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Input;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Server.Configuration;

namespace KRaftSharp.Cli.Server;

/// <summary>Loads a node's configuration. The environment overrides the file, and --override overrides both.</summary>
internal sealed class ServerConfigOptions
{
    private readonly Option<FileInfo?> _config = new("--config", "-c")
    {
        Description = "server.properties",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _overrides = new("--override")
    {
        Description = "A setting that overrides the file and the environment; repeatable",
        HelpName = "KEY=VALUE",
        DefaultValueFactory = static _ => [],
    };

    private readonly RereadableSources _sources = new();

    public NodeInput NewInput() => new(_sources) { ChooseAdminUrl = DefaultAdminPort.OrFree };

    public void AddTo(Command command)
    {
        command.Options.Add(_config);
        command.Options.Add(_overrides);
    }

    public bool HasFile(ParseResult arguments) => arguments.GetValue(_config) is not null;

    public string? PathOf(ParseResult arguments) => arguments.GetValue(_config)?.FullName;

    /// <summary>Loads the configuration without the single-node defaults.</summary>
    /// <exception cref="NodeConfigException">The configuration is invalid.</exception>
    public NodeConfig Load(ParseResult arguments) => Read(arguments).Complete(defaultData: null).Config;

    /// <exception cref="NodeConfigException">A source cannot be read.</exception>
    public NodeInput Read(ParseResult arguments) =>
        ReadInto(NewInput(), arguments, arguments.InvocationConfiguration.Error.WriteLine);

    /// <summary>Reads all sources for a check. Unlike the input of a start, it does not try the console's port.
    /// </summary>
    /// <exception cref="NodeConfigException">A source cannot be read.</exception>
    public NodeInput ReadForCheck(ParseResult arguments, Action<string> warn) =>
        ReadInto(new(_sources), arguments, warn, namesRepeats: true);

    /// <summary>Reads all sources again, for the running node.</summary>
    /// <param name="onDeleted">See <see cref="RereadableSources.OnDeleted"/>.</param>
    /// <exception cref="NodeConfigException">A source cannot be read.</exception>
    public NodeInput ReadAgain(ParseResult arguments, Action<string> onDeleted)
    {
        _sources.OnDeleted = onDeleted;
        return ReadForCheck(arguments, static _ => { });
    }

    /// <summary>
    /// Adds the file, the environment and the overrides to the input. If one of them fails, the input keeps those that
    /// were added before it.
    /// </summary>
    /// <exception cref="NodeConfigException">A source cannot be read.</exception>
    public NodeInput ReadInto(NodeInput input, ParseResult arguments, Action<string> warn, bool namesRepeats = false)
    {
        input.Add(arguments.GetValue(_config) is { } file ? ReadFile(file, warn, namesRepeats) : []);
        IDictionary variables = Environment.GetEnvironmentVariables();
        input.Add(EnvironmentProperties.Parse(
            variables.Keys.Cast<string>().ToDictionary(name => name, name => (string?)variables[name] ?? "")));
        Dictionary<string, string> overrides = new(StringComparer.Ordinal);
        foreach (string entry in arguments.GetValue(_overrides)!)
        {
            int equals = entry.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                throw new NodeConfigException($"--override {entry}: expected KEY=VALUE");
            }

            overrides[entry[..equals].Trim()] = entry[(equals + 1)..];
        }

        input.Add(overrides);
        return input;
    }

    private Dictionary<string, string> ReadFile(FileInfo file, Action<string> warn, bool namesRepeats)
    {
        try
        {
            string text = TextFile.DecodeProperties(_sources.ReadBytes(file.FullName));
            PropertyWarnings.CheckRepeats(file.ToString(), namesRepeats ? text : "", warn);
            return PropertyText.Parse(PropertyWarnings.Check(file.ToString(), text, warn));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new NodeConfigException($"--config {file}: {error.Message}", error);
        }
    }
}
