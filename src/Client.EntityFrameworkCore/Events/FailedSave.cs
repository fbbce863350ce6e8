namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A save after which the context still has its changes and events, so that a later save tries them again.
/// </summary>
/// <param name="At">The moment of its end, on the clock of <see cref="TrackedEvents"/>.</param>
/// <param name="Outcome">What has happened, in the words of a refusal.</param>
internal sealed record FailedSave(long At, ChangeSet Changes, string Outcome);
