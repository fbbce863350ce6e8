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
        (string Text, Action Apply) fault = random.Below(6) switch
        {
            0 => ("removed", () => Remove(disk, name => name == path)),
            1 => ("removed with its indexes", () => Remove(
                disk, name => Path.ChangeExtension(name, null) == Path.ChangeExtension(path, null))),
            2 => ($"shortened to {at}", () => file.Truncate(at)),
            3 => ($"zeroed at {at}", () => file.Write(new byte[Math.Min(SimFile.SectorBytes, file.Length - at)], at)),
            _ => ($"flipped at {at}", () => Flip(file, at, random.Below(8))),
        };
        disk.IsDamaged = true;
        fault.Apply();
        file.CompleteFlush(file.BeginFlush());
        return $"{path} is {fault.Text}";
    }

    public static void Flip(SimFile file, long position, int bit = 0)
    {
        Span<byte> one = [0];
        file.Read(one, position);
        one[0] ^= (byte)(1 << bit);
        file.Write(one, position);
        file.CompleteFlush(file.BeginFlush());
    }

    private static void Remove(SimDisk disk, Func<string, bool> isRemoved)
    {
        disk.Change(tree => tree.Files.Keys.Where(isRemoved).ToList().ForEach(name => tree.Files.Remove(name)));
        disk.SyncNames();
    }
}
