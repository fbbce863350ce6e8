using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Input;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Cli.Backups;

/// <summary><c>--store-config</c>: the prefix and the key pairs of the objects of tiered storage.</summary>
internal sealed class StoreConfigOption
{
    public Option<FileInfo?> Option { get; } = new("--store-config")
    {
        Description = "For tiered storage: a file with the brokers' rsm.config.key.prefix and encryption settings",
        HelpName = "file",
    };

    public LayoutOptions Read(ToolContext context)
    {
        if (context.Value(Option) is not { } file)
        {
            return new LayoutOptions();
        }

        try
        {
            string text = TextFile.DecodeProperties(File.ReadAllBytes(file.FullName));
            PluginKeys keys = new(PropertyText.Parse(PropertyWarnings.Check(file.ToString(), text, context.Warn)));
            return PluginLayout.Of(keys, new DiskStorage());
        }
        catch (Exception error) when (
            error is IOException or UnauthorizedAccessException or FormatException or NodeConfigException)
        {
            throw new ToolException($"--store-config {file}: {error.Message}", "a broker's server.properties serves");
        }
    }
}
