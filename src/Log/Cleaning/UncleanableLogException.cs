using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Thrown when a log has records that the cleaner cannot process. The cleaner tries it again later.</summary>
internal sealed class UncleanableLogException : Exception
{
    public UncleanableLogException(string message)
        : base(message)
    {
    }

    public static void ThrowIf(RecordErrorKind error, long baseOffset)
    {
        if (error != RecordErrorKind.None)
        {
            throw new UncleanableLogException($"The batch at offset {baseOffset} has invalid records: {error}");
        }
    }
}
