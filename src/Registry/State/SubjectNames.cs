namespace KRaftSharp.Registry.State;

/// <summary>Subject names. <c>:.c:name</c> is in context <c>.c</c>; a plain name is in the default context.</summary>
public static class SubjectNames
{
    public const string DefaultContext = ".";

    /// <summary>The scope whose config and mode apply to all contexts.</summary>
    public const string Global = ":.__GLOBAL:";
    public const string AnyContext = ":*:";

    /// <summary>Returns the subject of a topic's keys or values, by Confluent's default strategy.</summary>
    public static string OfTopic(string topic, bool isKey) => topic + (isKey ? "-key" : "-value");

    public static bool IsQualified(string subject) => subject is [':', '.', ..];

    public static string ContextOf(string subject) => IsQualified(subject) ? subject.Split(':', 3)[1] : DefaultContext;

    public static string LocalName(string subject) =>
        IsQualified(subject) ? subject.Split(':', 3).ElementAtOrDefault(2) ?? "" : subject;

    /// <summary>Returns the stored name. A subject that names no context is put into the given one.</summary>
    public static string Qualify(string context, string subject) =>
        (IsQualified(subject) ? ContextOf(subject) : context) is not DefaultContext and var named
            ? $":{named}:{LocalName(subject)}"
            : LocalName(subject);

    /// <summary>Returns the name for the whole context of a subject. Empty for the default context.</summary>
    public static string ScopeOf(string subject) => Qualify(ContextOf(subject), "");

    public static bool IsInScope(string subject, string scope) =>
        subject == scope || scope == Global || ScopeOf(subject) == scope;

    public static bool HasPrefix(string subject, string prefix) =>
        prefix.StartsWith(AnyContext, StringComparison.Ordinal)
            ? LocalName(subject).StartsWith(prefix[AnyContext.Length..], StringComparison.Ordinal)
            : subject.StartsWith(prefix, StringComparison.Ordinal) && ContextOf(subject) == ContextOf(prefix);

    /// <param name="allowsScope">Accepts the name of a whole context.</param>
    public static bool IsValid(string subject, bool allowsScope) => !subject.Any(char.IsControl)
        && LocalName(subject) is not ("__GLOBAL" or "__EMPTY") and var local
        && (local.Length == 0 ? allowsScope : ScopeOf(subject) != Global);
}
