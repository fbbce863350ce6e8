using KRaftSharp.Protocol;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>A broker's position in one partition of <c>__remote_log_metadata</c>, the topic of the
/// <c>RemoteCatalog</c>. If the broker must read the partition again from its start, it makes a new cursor.</summary>
/// <remarks><see cref="CatalogState"/> changes it. Any thread can read it.</remarks>
internal sealed class CatalogCursor(Uuid topicId, int partition, CatalogPosition start)
{
    private volatile CatalogPosition _position = start;
    private volatile bool _isConfirmed;
    private int _isLoaded;

    /// <summary>The id of the catalog's topic.</summary>
    public Uuid TopicId => topicId;

    public int Partition => partition;

    public CatalogPosition Position
    {
        get => _position;
        set
        {
            _position = value;
            _isConfirmed = true;
        }
    }

    /// <summary>True if the topic has lost records that this node had read.</summary>
    public bool FollowsLoss { get; init; }

    /// <summary>True once the leader has responded to a fetch at this position. A position from a snapshot is not
    /// confirmed, because the topic may have lost those records.</summary>
    public bool IsConfirmed => _isConfirmed;

    /// <summary>True once the cursor has been at the end of the partition.</summary>
    public bool IsLoaded => Volatile.Read(ref _isLoaded) != 0;

    /// <summary>Raised when the cursor has moved or has been replaced.</summary>
    public ChangeSignal Changes { get; } = new();

    /// <summary>Returns true for the first call.</summary>
    public bool MarkLoaded() => Interlocked.Exchange(ref _isLoaded, 1) == 0;
}
