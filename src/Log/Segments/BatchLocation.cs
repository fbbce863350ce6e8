namespace KRaftSharp.Log.Segments;

/// <summary>The place in a segment where a search or a check has stopped.</summary>
/// <param name="Offset">The base offset of the batch there. At damage, the first offset that may be affected.</param>
/// <param name="SizeBytes">The size of the batch, or 0 if it is not known.</param>
internal readonly record struct BatchLocation(int Position, long Offset, int SizeBytes = 0, bool IsDamaged = false);
