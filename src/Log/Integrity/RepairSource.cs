using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Integrity;

/// <summary>A replica, or the tiered store, from which a repair can read.</summary>
/// <param name="ReadAsync">Reads from an offset on, with the errors of a fetch. The bytes stay valid until the next
/// call.</param>
public sealed record RepairSource(
    int Broker, bool IsInSync, Func<long, Task<(ErrorCode Error, ReadOnlyMemory<byte> Records)>> ReadAsync)
{
    /// <summary>The value of <see cref="Broker"/> for the tiered store.</summary>
    public const int Store = -2;

    public string Name => Broker == Store ? "the tiered store" : $"broker {Broker}";
}
