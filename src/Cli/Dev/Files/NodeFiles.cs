using System.Globalization;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Dev;

/// <summary>The files of one node. Users edit its config, so the addresses come from there.</summary>
internal sealed record NodeFiles(string Folder, int Id)
{
    public const string Host = "127.0.0.1";
    public const string AdminKey = "kraftsharp.admin.listeners";
    public const string RegistryKey = "schema.registry.optional.listeners";

    /// <summary>With separate roles, the controllers have the ids above this one.</summary>
    public const int MaxBrokerId = 100;

    public string LogDirectory => Path.Combine(Folder, Id.ToString(CultureInfo.InvariantCulture));

    public string Config => LogDirectory + ".properties";

    public string Log => LogDirectory + ".log";

    public string FormatLog => LogDirectory + ".format.log";

    public string PidFile => LogDirectory + ".pid";

    /// <summary>The start time of the process, on Windows only.</summary>
    public string StartFile => LogDirectory + ".started";

    public bool IsFormatted => File.Exists(Path.Combine(LogDirectory, "meta.properties"));

    /// <summary>The ports that the node cannot start without.</summary>
    public IEnumerable<int> Ports =>
        List("listeners").Concat(List(AdminKey)).Select(PortOf).OfType<int>().Where(port => port > 0);

    /// <summary>Returns null if the file is missing or holds no id of a single process.</summary>
    public int? ReadPid() => File.Exists(PidFile) && ParseNumber(File.ReadAllText(PidFile).Trim()) is > 0 and var pid
        ? pid
        : null;

    public void WritePid(int pid) => File.WriteAllText(PidFile, $"{pid}\n");

    public void DeletePid()
    {
        BusyFiles.Delete(PidFile);
        BusyFiles.Delete(StartFile);
    }

    /// <summary>Opens the log output, while the node can still write it.</summary>
    public FileStream OpenLog() => new(Log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    public string ReadConfig() => TextFile.ReadProperties(Config);

    public IReadOnlyDictionary<string, string> ReadProperties() => PropertyFile.Parse(ReadConfig());

    public void WriteConfig(string text) => File.WriteAllText(Config, text);

    /// <summary>Returns the items of a key of the config.</summary>
    public string[] List(string key) => ReadProperties().GetValueOrDefault(key, "")
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns null if the node has no listener of that name.</summary>
    public string? AddressOf(string listener) => List("listeners")
        .Where(item => item.StartsWith(listener + ":", StringComparison.Ordinal))
        .Select(item => $"{Host}:{PortOf(item)}").FirstOrDefault();

    /// <summary>Returns null unless the text has only digits.</summary>
    public static int? ParseNumber(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int id) ? id : null;

    private static int? PortOf(string url) =>
        ParseNumber(url[(url.LastIndexOf(':') + 1)..].TrimEnd('/')) is <= ushort.MaxValue and var port ? port : null;
}
