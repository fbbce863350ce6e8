namespace KRaftSharp.Client.Producer;

/// <summary>The place of a record in its batch, from which the task for its acknowledgement can be made. It is cheaper
/// to pass than that task, which a post (a send without such a task) does not need.</summary>
/// <param name="Acknowledgement">Set only if a task was requested.</param>
internal readonly record struct AppendedRecord(BatchAcknowledgement? Acknowledgement, int Index);
