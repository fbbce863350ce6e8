using System.Collections;
using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Input;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Hosting;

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
        Description = "Set a key, overriding the file and the environment; repeatable",
        HelpName = "KEY=VALUE",
        DefaultValueFactory = static _ => [],
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_config);
        command.Options.Add(_overrides);
    }

    public bool HasFile(ParseResult arguments) => arguments.GetValue(_config) is not null;

    /// <param name="defaultData">The data directory for <see cref="ServerDefaults"/>; null for none of them.</param>
    /// <exception cref="NodeConfigException">The configuration is invalid.</exception>
    public NodeConfig Load(ParseResult arguments, string? defaultData = null)
    {
        Dictionary<string, string> properties = arguments.GetValue(_config) is { } file ? ReadFile(file) : [];
        IDictionary variables = Environment.GetEnvironmentVariables();
        foreach ((string key, string value) in EnvironmentProperties.Parse(
            variables.Keys.Cast<string>().ToDictionary(name => name, name => (string?)variables[name] ?? "")))
        {
            properties[key] = value;
        }

        foreach (string entry in arguments.GetValue(_overrides)!)
        {
            int equals = entry.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                throw new NodeConfigException($"--override {entry}: expected KEY=VALUE");
            }

            properties[entry[..equals].Trim()] = entry[(equals + 1)..];
        }

        try
        {
            properties = ConfigVariables.Resolve(properties, ProcessSources.Instance, trusted: properties);
            if (defaultData is not null)
            {
                bool hasAdmin = properties.ContainsKey(OwnConfigs.AdminListeners);
                ServerDefaults.AddTo(properties, defaultData);
                if (!hasAdmin && properties.GetValueOrDefault(OwnConfigs.AdminListeners) is { Length: > 0 } url)
                {
                    properties[OwnConfigs.AdminListeners] = DefaultAdminPort.OrFree(url);
                }
            }

            return NodeConfig.Parse(properties, HostAddresses.CanonicalName);
        }
        catch (ConfigProviderException error)
        {
            throw new NodeConfigException($"{ConfigVariables.ProvidersKey}: {error.Message}", error);
        }
    }

    private static Dictionary<string, string> ReadFile(FileInfo file)
    {
        try
        {
            return PropertyText.Parse(TextFile.Decode(File.ReadAllBytes(file.FullName)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new NodeConfigException($"--config {file}: {error.Message}", error);
        }
    }
}
