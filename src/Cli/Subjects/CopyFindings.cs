using KRaftSharp.Registry.State;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Tells the user where a registry is not as its source is. A scope is a subject or a context.</summary>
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
