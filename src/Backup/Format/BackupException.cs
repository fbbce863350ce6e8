namespace KRaftSharp.Backup.Format;

/// <summary>An error that ends a backup or restore command, and that a retry of the same call would not
/// remove.</summary>
/// <param name="hint">The remedy.</param>
internal class BackupException(string message, string hint) : Exception(message)
{
    public string Hint => hint;
}

/// <summary>A file of a backup that is missing or does not hold what was written.</summary>
/// <param name="damage">The end of a sentence that begins with "the file is".</param>
internal sealed class DamagedFileException(string key, string damage) : BackupException(
    $"the file {key} is {damage}",
    "'kraftsharp backup verify' names all such files. Take them from a copy of the backup, or choose an earlier "
    + "restore point with its exact time")
{
    public string Key => key;

    /// <summary>The value in the table of <c>backup verify</c>. Scripts read it, so its words must stay.</summary>
    public string State { get; private init; } = damage;

    public static DamagedFileException Corrupt(string key, string cause) =>
        new(key, $"corrupt: {cause}") { State = $"damaged: {cause}" };

    public static DamagedFileException Missing(string key) => new(key, "missing");

    public static DamagedFileException Archived(string key) => new(key, "archived by the store");

    /// <exception cref="DamagedFileException">The condition is false.</exception>
    public static void ThrowUnless(bool condition, string key, string otherwise)
    {
        if (!condition)
        {
            throw Corrupt(key, otherwise);
        }
    }
}
