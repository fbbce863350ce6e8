using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Dev;

/// <summary>An empty file that notes a fact about a cluster.</summary>
internal sealed record Marker(string Path)
{
    public bool IsSet => File.Exists(Path);

    public void Set(bool isSet)
    {
        if (isSet)
        {
            File.WriteAllText(Path, "");
        }
        else
        {
            BusyFiles.Delete(Path);
        }
    }
}
