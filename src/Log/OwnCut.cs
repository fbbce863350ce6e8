namespace KRaftSharp.Log;

/// <summary>The terms of a cut whose records the leader has, and will send again.</summary>
/// <param name="Reason">The cause, as the end of a sentence.</param>
/// <param name="Keeps">True to keep the cut part as a stray log. Otherwise it is deleted at once.</param>
public sealed record OwnCut(string Reason, bool Keeps);
