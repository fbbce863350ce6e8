using KRaftSharp.Chaos.Cluster;

namespace KRaftSharp.Chaos.Faults;

/// <summary>Damages the files of a log as a bad disk or a careless operator does.</summary>
internal static class DamagedFiles
{
    private const int BlockBytes = 4096;
    private const int MaxAttempts = 20;

    /// <summary>Damages a segment or an index in a folder, and returns a description.</summary>
    public static string DamageOne(NodeDisk disk, string folder, Random random)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            try
            {
                FileInfo[] files =
                [
                    .. new DirectoryInfo(folder).GetFiles(random.Next(4) == 0 ? "*index" : "*.log")
                        .Where(file => file.Length > 0).OrderBy(file => file.Name, StringComparer.Ordinal),
                ];
                if (files.Length > 0)
                {
                    FileInfo chosen = files[random.Next(files.Length)];
                    long position = random.NextInt64(chosen.Length);
                    bool rots = disk.CanRot && chosen.Extension == ".log" && random.Next(2) == 0
                        && disk.TryRot(chosen.FullName, position);
                    return $"{Path.GetFileName(folder)}/{chosen.Name}: "
                        + (rots ? $"made the block of byte {position} unreadable" : Damage(chosen, position, random));
                }
            }
            catch (FileNotFoundException)
            {
                // The cleaner or retention has just removed it.
            }
        }

        throw new InvalidOperationException($"{folder} has no records to damage");
    }

    /// <summary>Copies the files of a folder that is in use.</summary>
    public static void Copy(string folder, string copy)
    {
        Directory.CreateDirectory(copy);
        foreach (string file in Directory.GetFiles(folder))
        {
            Shell.Try("cp", file, copy); // the cleaner or retention may just have removed it
        }
    }

    /// <summary>Puts back a file that has changed or gone since a copy. Returns null if there is none.</summary>
    public static string? PutBack(string folder, string copy, Random random)
    {
        string[] names =
        [
            .. Directory.GetFiles(copy).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)
                .Where(name => !Shell.Try("cmp", "-s", Path.Combine(copy, name), Path.Combine(folder, name))),
        ];
        if (names.Length == 0)
        {
            return null;
        }

        string chosen = names[random.Next(names.Length)];
        Shell.Do("cp", Path.Combine(copy, chosen), folder);
        return $"{Path.GetFileName(folder)}/{chosen}: put back an older copy";
    }

    private static string Damage(FileInfo chosen, long position, Random random)
    {
        using FileStream file = chosen.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        file.Position = position;
        switch (random.Next(4))
        {
            case 0:
                int flipped = file.ReadByte() ^ (1 << random.Next(8));
                file.Position = position;
                file.WriteByte((byte)flipped);
                return $"flipped a bit of byte {position}";
            case 1:
                file.Write(new byte[Math.Min(BlockBytes, chosen.Length - position)]);
                return $"zeroed a block from byte {position}";
            case 2:
                file.SetLength(position);
                return $"shortened from {chosen.Length} to {position} bytes";
            default:
                chosen.Delete();
                return "removed";
        }
    }
}
