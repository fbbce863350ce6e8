namespace KRaftSharp.Client.Consumer;

/// <summary>The place in a batch at which a poll ended, because it had reached <c>max.poll.records</c>. The next poll
/// continues there, and neither checks the batch's checksum nor parses its first records again.</summary>
/// <param name="BatchAt">The position of the batch in the fetched bytes.</param>
/// <param name="Offset">All records before the position have lower offsets.</param>
internal sealed record BatchBookmark(int BatchAt, long Offset, (int Bytes, int Records) Position);
