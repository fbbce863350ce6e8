namespace KRaftSharp.Client.Hosting;

/// <summary>The next call for a record of a worker.</summary>
/// <param name="Stage">The record's topic, or the retry topic whose delay it has last waited for in place.</param>
/// <param name="BlocksOnlyItsKey">False if all later records of its lane wait with it, as in an outage.</param>
internal readonly record struct NextAttempt(
    int Number, RetryStage Stage, TimeSpan Delay, bool BlocksOnlyItsKey = false);
