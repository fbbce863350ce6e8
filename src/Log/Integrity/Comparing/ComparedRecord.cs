namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The hashes of a record of a copy or of its source.</summary>
/// <param name="Key">0 if the record has none, or if keys are not compared.</param>
internal readonly record struct ComparedRecord(long Offset, long Digest, ulong Key, bool HasValue);
