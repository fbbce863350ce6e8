using KRaftSharp.Registry.State;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Prints a warning for each thing that <c>schemas copy</c> has left out, or in which the target registry
/// differs from the source, and remembers whether the copy is incomplete.</summary>
/// <remarks>A scope is the name of a subject or of a context, which is a namespace of subjects.</remarks>
internal sealed class CopyFindings(Action<string> warn)
{
    private readonly HashSet<string> _skipped = [];

    /// <summary>True if something is left out or differs.</summary>
    public bool IsIncomplete { get; private set; }

    public bool HasSkipped(string scope) => _skipped.Contains(scope);

    public void Skip(string scope, string cause)
    {
        _skipped.Add(scope);
        Fail($"left out: {PlaceOf(scope)}{cause}");
    }

    public void Differ(string scope, string difference) => Fail($"differs: {PlaceOf(scope)}{difference}");

    /// <summary>Names a difference with which the copy is still complete.</summary>
    public void Note(string scope, string text) => warn(PlaceOf(scope) + text);

    private static string PlaceOf(string scope) =>
        scope.Length == 0 ? "" : $"{(scope == SubjectNames.ScopeOf(scope) ? "context" : "subject")} {scope}: ";

    private void Fail(string line)
    {
        IsIncomplete = true;
        warn(line);
    }
}
