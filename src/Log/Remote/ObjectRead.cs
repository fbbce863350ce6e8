namespace KRaftSharp.Log.Remote;

/// <summary>The result of a read.</summary>
/// <param name="Count">The bytes read. It is 0 for a position at or past the end.</param>
/// <param name="Size">The size of the whole object, if any bytes were read.</param>
public readonly record struct ObjectRead(int Count, long Size);
