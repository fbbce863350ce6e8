namespace KRaftSharp.Chaos.Faults;

/// <summary>Damages the files of a log as a bad disk or a careless operator does.</summary>
internal static class DamagedFiles
{
    private const int BlockBytes = 4096;
    private const int MaxAttempts = 20;

    /// <summary>Damages a segment or an index in a folder, and returns a description.</summary>
    public static string DamageOne(string folder, Random random)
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
                    return $"{Path.GetFileName(folder)}/{chosen.Name}: {Damage(chosen, random)}";
                }
            }
            catch (FileNotFoundException)
            {
                // The cleaner or retention has just removed it.
            }
        }

        throw new InvalidOperationException($"{folder} has no records to damage");
    }

    private static string Damage(FileInfo chosen, Random random)
    {
        using FileStream file = chosen.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        long position = file.Position = random.NextInt64(chosen.Length);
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
