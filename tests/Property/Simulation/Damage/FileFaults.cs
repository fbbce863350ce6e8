using KRaftSharp.Log;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Recovery;

namespace KRaftSharp.Tests.Property.Simulation.Damage;

/// <summary>Damages the files of a log directory.</summary>
internal static class FileFaults
{
    /// <summary>Returns a segment in half of the cases, otherwise any file but the identity of the directory.</summary>
    /// <remarks>It spares the two files without which a lost segment looks like a gap.</remarks>
    public static string? Choose(SimDisk disk, Prng random)
    {
        string suffix = random.Below(2) == 0 ? ".log" : "";
        string[] paths =
        [
            .. from file in disk.Now.Files
               where file.Key.StartsWith(RecoveryCluster.LogDirectory, StringComparison.Ordinal)
                   && file.Key.EndsWith(suffix, StringComparison.Ordinal) && file.Value.Length > 0
                   && Path.GetExtension(file.Key) is "" or ".log" or ".index" or ".timeindex" or ".txnindex"
                       or ".snapshot" or ".metadata"
                   && Path.GetFileName(file.Key) is not (SegmentManifest.FileName or LogDamage.FileName)
               select file.Key,
        ];
        return paths.Length == 0 ? null : paths[random.Below(paths.Length)];
    }

    /// <summary>Damages a file durably, and says how.</summary>
    public static string Strike(SimDisk disk, string path, Prng random)
    {
        SimFile file = disk.Now.Files[path];
        int at = random.Below((int)file.Length);
        (string Text, Action Apply) fault = random.Below(7) switch
        {
            0 => ("removed", () => Remove(disk, name => name == path)),
            1 => ("removed with its indexes", () => Remove(
                disk, name => Path.ChangeExtension(name, null) == Path.ChangeExtension(path, null))),
            2 => ($"shortened to {at}", () => file.Truncate(at)),
            3 => ($"zeroed at {at}", () => file.Write(new byte[Math.Min(SimFile.SectorBytes, file.Length - at)], at)),
            4 => ($"unreadable at {at}", () => file.BadByte = at),
            _ => ($"flipped at {at}", () => Flip(file, at, random.Below(8))),
        };
        disk.IsDamaged = true;
        fault.Apply();
        file.CompleteFlush(file.BeginFlush());
        return $"{path} is {fault.Text}";
    }

    /// <summary>Copies the files of the log directory, as a backup of a running node does.</summary>
    public static SortedDictionary<string, byte[]> Copy(SimDisk disk) => new(
        disk.Now.Files.Where(file => file.Key.StartsWith(RecoveryCluster.LogDirectory, StringComparison.Ordinal))
            .ToDictionary(file => file.Key, file => ContentOf(file.Value)),
        StringComparer.Ordinal);

    /// <summary>Puts back any file that has changed or gone since a copy. Returns null if there is none.</summary>
    public static string? PutBack(SimDisk disk, SortedDictionary<string, byte[]> older, Prng random)
    {
        string[] paths =
        [
            .. from copy in older
               where disk.Now.Directories.Contains(SimDisk.Tree.Parent(copy.Key))
               let now = disk.Now.Files.GetValueOrDefault(copy.Key)
               where now is null || !copy.Value.SequenceEqual(ContentOf(now))
               select copy.Key,
        ];
        if (paths.Length == 0)
        {
            return null;
        }

        string path = paths[random.Below(paths.Length)];
        SimFile file = disk.Now.Files.GetValueOrDefault(path) ?? new SimFile();
        file.Truncate(0);
        file.Write(older[path], 0);
        file.CompleteFlush(file.BeginFlush());
        disk.IsDamaged = true;
        disk.Change(tree => tree.Files[path] = file);
        disk.SyncNames();
        return $"{path} is an older copy";
    }

    public static void Flip(SimFile file, long position, int bit = 0)
    {
        Span<byte> one = [0];
        file.Read(one, position);
        one[0] ^= (byte)(1 << bit);
        file.Write(one, position);
        file.CompleteFlush(file.BeginFlush());
    }

    private static byte[] ContentOf(SimFile file)
    {
        byte[] bytes = new byte[file.Length];
        file.Read(bytes, 0);
        return bytes;
    }

    public static void Remove(SimDisk disk, Func<string, bool> isRemoved)
    {
        disk.Change(tree => tree.Files.Keys.Where(isRemoved).ToList().ForEach(name => tree.Files.Remove(name)));
        disk.SyncNames();
    }
}
