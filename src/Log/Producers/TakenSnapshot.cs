namespace KRaftSharp.Log.Producers;

/// <summary>A producer snapshot that waits for a flush to write it.</summary>
internal sealed record TakenSnapshot(long Offset, byte[] Bytes);
