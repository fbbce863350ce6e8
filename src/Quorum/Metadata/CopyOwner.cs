namespace KRaftSharp.Quorum.Metadata;

/// <summary>The mirror or the restore that writes to a topic.</summary>
/// <param name="Name">The name of the mirror, or the id of the restore.</param>
public sealed record CopyOwner(string Name, bool IsRestore = false)
{
    public override string ToString() => IsRestore ? "a restore" : $"mirror '{Name}'";
}
