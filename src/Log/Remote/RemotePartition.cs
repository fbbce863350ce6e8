using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote;

/// <summary>The partition of a remote segment. Its topic may have been deleted.</summary>
public sealed record RemotePartition(string Topic, Uuid TopicId, int Index)
{
    public override string ToString() => $"{Topic}-{Index}";
}
