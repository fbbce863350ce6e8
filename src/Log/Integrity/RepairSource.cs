using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Integrity;

/// <summary>A replica, the tiered store or a mirror's source, from which a repair can read.</summary>
/// <param name="ReadAsync">Reads from an offset on, with the errors of a fetch. The bytes stay valid until the next
/// call.</param>
public sealed record RepairSource(
    int Broker, bool IsInSync, Func<long, Task<(ErrorCode Error, ReadOnlyMemory<byte> Records)>> ReadAsync)
{
    /// <summary>The value of <see cref="Broker"/> for the tiered store.</summary>
    public const int Store = -2;

    /// <summary>The value of <see cref="Broker"/> for the cluster from which a mirror copies the log.</summary>
    public const int Original = -3;

    public string Name => Broker switch
    {
        Store => "the object store",
        Original => "the source of its mirror",
        _ => $"broker {Broker}",
    };
}
