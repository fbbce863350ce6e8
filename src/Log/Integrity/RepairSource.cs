using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Integrity;

/// <summary>A replica from which a repair can read.</summary>
/// <param name="ReadAsync">Reads from an offset on, with the errors of a fetch. The bytes stay valid until the next
/// call.</param>
public sealed record RepairSource(
    int Broker, bool IsInSync, Func<long, Task<(ErrorCode Error, ReadOnlyMemory<byte> Records)>> ReadAsync);
