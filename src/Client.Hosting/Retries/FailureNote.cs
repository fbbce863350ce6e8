using System.Globalization;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The reason why a record is copied, which the headers of the copy tell.</summary>
/// <param name="Attempts">The number of its failed attempts.</param>
/// <param name="FailingSinceMs">The time of its first failure, in Unix milliseconds. Only a queue worker needs it.
/// </param>
internal sealed record FailureNote(Exception Error, int Attempts, long? FailingSinceMs = null)
{
    public const string FailingSinceHeader = "__dlq.errors.first.failure.timestamp";

    public static long? ReadFailingSince(ConsumerRecord copy) =>
        long.TryParse(DeadLetterHeaders.Read(copy, FailingSinceHeader), CultureInfo.InvariantCulture, out long time)
            ? time
            : null;
}
