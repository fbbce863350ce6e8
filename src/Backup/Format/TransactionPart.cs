using System.Text.Json.Serialization;

namespace KRaftSharp.Backup.Format;

/// <summary>The records of one transaction in one partition. A transaction that writes to three partitions has three
/// parts, and each ends with its own commit or abort marker. A restore must not commit only some of them; see
/// <c>AbortRule</c>.</summary>
/// <param name="Epoch">The producer epoch of the records.</param>
/// <param name="LastTimestamp">The timestamp of the last batch of records.</param>
/// <param name="Marker">Null while the part is open.</param>
internal sealed record TransactionPart(
    long Producer, int Epoch, long FirstOffset, long LastTimestamp, TransactionMarker? Marker)
{
    /// <summary>True if the marker has a higher producer epoch than the records. Such a producer gets a new epoch for
    /// each transaction (KIP-890), so all parts with one epoch belong together.</summary>
    [JsonIgnore]
    public bool IsBumped => Marker?.Epoch > Epoch;

    /// <summary>True if a log that ends at this offset lacks the marker.</summary>
    public bool ReachesPast(long end) => Marker is null || Marker.Offset >= end;
}

/// <param name="Time">The time of the marker, by its broker's clock.</param>
internal sealed record TransactionMarker(long Offset, long Time, int Epoch, bool IsCommit);
