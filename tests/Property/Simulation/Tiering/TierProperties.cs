namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>The names of the properties of tiered storage.</summary>
internal static class TierProperties
{
    public const string CopyFirst = "no local segment is deleted before its copy is recorded";
    public const string CopyPresent = "no local segment is deleted while the store lacks its copy";
    public const string OwnerStays = "the owner of the store is never taken for a clone";
    public const string CloneRefused = "a snapshot that lacks an upload changes nothing in the store, and says so";
    public const string WholeCopy = "a finished copy holds its records";
    public const string NothingLost = "no acknowledged record is lost or wrong";
    public const string NoLostBranch = "a lost branch is never read";
    public const string AbortsListed = "an aborted transaction in the tier is listed";
    public const string Retention = "retention keeps what it must and deletes the rest";
    public const string NoOrphans = "no orphan stays in the store";
    public const string Restorable = "the store alone gives the leader's log";
    public const string Finishes = "a healed cluster finishes what is under way";
}
