using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Server.Configuration;

namespace KRaftSharp.Tests.Unit.Server.Configuration;

/// <summary>The variables and mounted files of a container.</summary>
/// <param name="variables">NAME=VALUE without KAFKA_, separated by blanks. The last value of a name applies.</param>
internal sealed class Container(string variables) : IConfigSources
{
    public Dictionary<string, string> Variables { get; } = variables
        .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(text => text.Split('=', 2))
        .GroupBy(pair => "KAFKA_" + pair[0]).ToDictionary(group => group.Key, group => group.Last()[1]);

    public Dictionary<string, string> Files { get; } = [];

    /// <summary>Loads the node as <c>kraftsharp server</c> does without a file.</summary>
    public NodeSetup Load()
    {
        NodeInput input = new(this);
        input.Add(EnvironmentProperties.Parse(Variables));
        return input.Complete(input.VolumeDirectory ?? "/data");
    }

    public string Error() => Assert.Throws<NodeConfigException>(Load).Message;

    public string? Variable(string name) => Variables.GetValueOrDefault(name);

    public bool IsFile(string path) => Files.ContainsKey(path);

    public string? RealPath(string path) =>
        Files.Keys.Any(file => file.StartsWith(path, StringComparison.Ordinal)) ? path : null;

    public string ReadText(string path) => Files.GetValueOrDefault(path) ?? throw new FileNotFoundException();
}
