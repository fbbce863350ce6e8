using KRaftSharp.Client.Configuration;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Faults;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Dev;

/// <summary>The folder with the config, the log output and the data of each node of a local cluster.</summary>
/// <param name="given">The path as the user gave it.</param>
internal sealed class ClusterFolder(string given)
{
    public string FullPath { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given, WorkingDirectory()));

    /// <summary>The path for properties files, in which a backslash would start an escape.</summary>
    public string ConfigPath => FullPath.Replace(Path.DirectorySeparatorChar, '/');

    public string ClusterIdFile => PathOf("cluster-id");

    public string OptionsFile => PathOf(".options.json");

    public string FaultsFile => PathOf(FaultFile.Name);

    public string SecurityFolder => PathOf("security");

    /// <summary>Tells <c>scripts/cluster.sh start</c> to use the native binary.</summary>
    public Marker Native => new(PathOf("native"));

    public Marker RunsKafka => new(PathOf(".runs-kafka"));

    public Marker Secure => new(PathOf(".secure"));

    /// <summary>Returns the nodes that have a config, by id.</summary>
    public NodeFiles[] ListNodes() => !Directory.Exists(FullPath)
        ? []
        :
        [
            .. Directory.GetFiles(FullPath, "*.properties")
                .Select(file => NodeFiles.ParseNumber(Path.GetFileNameWithoutExtension(file))).OfType<int>()
                .Distinct().Order().Select(Node).Where(node => File.Exists(node.Config)),
        ];

    public NodeFiles Node(int id) => new(FullPath, id);

    /// <exception cref="DevException">The cluster has no such node.</exception>
    public NodeFiles FindNode(string id) => Array.Find(ListNodes(), node => node.Id == NodeFiles.ParseNumber(id))
        ?? throw new DevException($"there is no node {id} in {FullPath}");

    /// <exception cref="DevException">A config cannot name this folder.</exception>
    public void RequireUsablePath() => DevException.ThrowIf(
        ConfigPath.AsSpan().ContainsAny(",\\\r\n"),
        $"log.dirs cannot name {FullPath}: choose a directory without commas and backslashes with --data");

    /// <summary>Keeps the new files of a secure cluster private: configs and the metadata log hold secrets.</summary>
    public void HideSecrets()
    {
        if (Secure.IsSet)
        {
            FileRights.HideNewFilesFrom(FileRights.OfGroup | FileRights.OfOthers);
        }
    }

    /// <summary>Deletes the cluster with its data. Other files in the folder stay.</summary>
    /// <param name="moreConfigs">Further configs that can name data of the cluster.</param>
    public void Delete(params IEnumerable<string> moreConfigs)
    {
        ConfiguredData data = new(FullPath, File.Exists(ClusterIdFile) ? File.ReadAllText(ClusterIdFile).Trim() : "");
        foreach (string config in ListNodes().Select(node => node.ReadConfig()).Concat(moreConfigs))
        {
            data.Delete(PropertyFile.Parse(config));
        }

        foreach (NodeFiles node in ListNodes())
        {
            DeleteTree(node.LogDirectory);
            BusyFiles.Delete(node.Log);
            BusyFiles.Delete(node.FormatLog);
        }

        DeleteConfigs();
    }

    /// <summary>Deletes the files that are written before any node is formatted.</summary>
    public void DeleteConfigs()
    {
        if (!Directory.Exists(FullPath))
        {
            return;
        }

        foreach (NodeFiles node in ListNodes())
        {
            node.DeletePid();
            BusyFiles.Delete(node.Config);
        }

        if (Secure.IsSet)
        {
            DeleteTree(SecurityFolder);
        }

        Array.ForEach(
            [Secure.Path, ClusterIdFile, OptionsFile, FaultsFile, Native.Path, RunsKafka.Path], BusyFiles.Delete);
    }

    private static void DeleteTree(string folder)
    {
        if (Directory.Exists(folder))
        {
            BusyFiles.DeleteTree(folder);
        }
    }

    // Prefer the shell's PWD, which is the path as the user knows it. The current directory from the system has its
    // symbolic links resolved.
    private static string WorkingDirectory() =>
        !OperatingSystem.IsWindows() && Environment.GetEnvironmentVariable("PWD") is ['/', ..] shown
            && UnixFiles.AreSame(shown, ".")
            ? shown
            : Environment.CurrentDirectory;

    private string PathOf(string name) => Path.Combine(FullPath, name);
}
