using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Backup.Running;

/// <summary>The clock, the random numbers, the output and the limits with which a backup command works. Tests replace
/// them.</summary>
/// <param name="Warn">Receives a line for the user, from any thread.</param>
internal sealed record BackupServices(TimeProvider Time, Prng Random, Action<string> Warn)
{
    public Progress Progress { get; init; } = new();

    /// <summary>The time for which a call that fails is repeated.</summary>
    public long RetryMs { get; init; } = 120_000;

    /// <summary>The size up to which a data file is filled. Only a single batch makes it larger.</summary>
    public int FileBytes { get; init; } = 8 << 20;

    /// <summary>The size below which the last piece of a partition shares its file with others.</summary>
    public int PackedBytes => FileBytes / 8;

    /// <summary>Runs before each data file is read or filled, and during a listing, so that the process can free
    /// memory.</summary>
    public Action BeforeFile { get; init; } = static () => { };

    /// <summary>A name of this process, from which a prune on the same machine can see that it has ended.</summary>
    public string Process { get; init; } = "";

    /// <summary>Tells if the process with a name has surely ended.</summary>
    public Func<string, bool> HasEnded { get; init; } = static _ => false;
}
