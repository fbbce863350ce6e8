namespace KRaftSharp.Operations;

/// <summary>The result of a <see cref="UserRemoval"/>. After a dry run, the result that it would have.</summary>
/// <param name="Summary">One sentence with the numbers.</param>
/// <param name="Mechanisms">The SCRAM mechanisms whose credentials were removed.</param>
/// <param name="Tokens">The ids of the expired delegation tokens.</param>
/// <param name="Failures">The parts that were not done, each with its remedy. Empty if the user is cut off.</param>
/// <param name="Notes">The things that a removal leaves on purpose, or cannot know.</param>
public sealed record RemovedUser(
    string Summary, IReadOnlyList<string> Mechanisms, IReadOnlyList<string> Tokens, int Connections, int Sessions,
    IReadOnlyList<string> Failures, IReadOnlyList<string> Notes);
