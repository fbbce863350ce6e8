namespace KRaftSharp.Quorum.Raft;

/// <summary>An atomic append exceeds the maximum batch size. Nothing was appended.</summary>
public sealed class RecordBatchTooLargeException : Exception
{
    public RecordBatchTooLargeException(string message)
        : base(message)
    {
    }
}
