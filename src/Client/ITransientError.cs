namespace KRaftSharp.Client;

/// <summary>An exception that knows whether its cause lies outside the application. A worker waits for such a cause to
/// end, and does not count it against a record.</summary>
public interface ITransientError
{
    /// <summary>True if the same call can succeed later, perhaps after an operator has acted.</summary>
    bool IsTransient { get; }
}
