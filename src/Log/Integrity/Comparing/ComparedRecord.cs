namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>What <see cref="OffsetComparison"/> keeps of a record when it compares a mirrored partition with its
/// source. Two records count as equal if all four fields are.</summary>
/// <param name="Digest">A hash of all that a consumer gets of the record.</param>
/// <param name="Key">A hash of the key for <see cref="KeyComparison"/>. It is 0 if the record has no key, or if keys
/// are not compared.</param>
/// <param name="HasValue">False for a tombstone.</param>
internal readonly record struct ComparedRecord(long Offset, long Digest, ulong Key, bool HasValue);
