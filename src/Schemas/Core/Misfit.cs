namespace KRaftSharp.Schemas.Core;

/// <summary>The reason why a JSON value does not fit its schema.</summary>
/// <param name="Reason">The text for the user, which begins with the place.</param>
/// <param name="Path">The names of the nested fields that lead to the wrong value. It is empty for the whole value, and
/// means nothing below a list or a map.</param>
internal sealed record Misfit(string Reason, string[] Path)
{
    public static implicit operator Misfit(string reason) => new(reason, []);
}

/// <summary>An encoder has refused a value.</summary>
internal sealed class MisfitException(Misfit misfit) : FormatException(misfit.Reason)
{
    /// <inheritdoc cref="Misfit.Path"/>
    public IReadOnlyList<string> Path => misfit.Path;
}
