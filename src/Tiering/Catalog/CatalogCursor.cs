using KRaftSharp.Protocol;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>One pass through a partition of the catalog's topic. A pass that must start again gets a new cursor.
/// </summary>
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

    /// <summary>True once the leader has responded at this position. A snapshot's position may be in no log.</summary>
    public bool IsConfirmed => _isConfirmed;

    /// <summary>True once the cursor has been at the end of the partition.</summary>
    public bool IsLoaded => Volatile.Read(ref _isLoaded) != 0;

    /// <summary>Raised when the cursor has moved or has been replaced.</summary>
    public ChangeSignal Changes { get; } = new();

    /// <summary>Returns true for the first call.</summary>
    public bool MarkLoaded() => Interlocked.Exchange(ref _isLoaded, 1) == 0;
}
