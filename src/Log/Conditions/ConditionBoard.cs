namespace KRaftSharp.Log.Conditions;

/// <summary>The lasting failures of a node. Work that is retried reports each result here, and writes no warning
/// itself. So the log output and the health name the same failures. Thread-safe.</summary>
/// <remarks>It has no timer: a failure begins to count at a later failure, and a read drops what has ended.</remarks>
/// <param name="write">Writes a line to the log output. It is called without a lock.</param>
public sealed class ConditionBoard(TimeProvider time, Action<ConditionLine> write)
{
    private readonly Lock _lock = new();
    private volatile ConditionTable[] _tables = [];

    /// <summary>Notes that the work for a subject has failed.</summary>
    public void Raise(ConditionKind kind, string subject, ConditionCause cause)
    {
        ConditionTable? table;
        lock (_lock)
        {
            if ((table = Find(kind)) is null)
            {
                _tables = [.. _tables, table = new ConditionTable(kind, time)];
            }
        }

        Write(table.Raise(subject, cause));
    }

    /// <summary>Notes that the work for a subject has succeeded. Takes no lock and allocates nothing while no work of
    /// this kind fails.</summary>
    public void Clear<TSubject>(ConditionKind kind, TSubject subject)
        where TSubject : notnull
    {
        if (Find(kind) is { IsEmpty: false } table)
        {
            Write(table.Clear(subject.ToString()!));
        }
    }

    /// <summary>Notes the result of an attempt.</summary>
    /// <param name="cause">Null for a success.</param>
    public void Report(ConditionKind kind, string subject, ConditionCause? cause)
    {
        if (cause is null)
        {
            Clear(kind, subject);
        }
        else
        {
            Raise(kind, subject, cause);
        }
    }

    /// <summary>Returns an owner for background work whose unexpected end need not stop the node.</summary>
    public Action<Exception> OwnerOf(ConditionKind kind, string subject) => error => Raise(
        kind, subject, new($"The work for {subject} has ended: {error.Message}") { Error = error, PatienceMs = 0 });

    /// <summary>Returns the conditions that count, with a few subjects of each kind.</summary>
    public IReadOnlyList<Condition> Read()
    {
        List<Condition> conditions = [];
        foreach (ConditionTable table in _tables)
        {
            Write(table.Read(conditions));
        }

        return [.. conditions.OrderBy(static one => one.Code, StringComparer.Ordinal)];
    }

    private ConditionTable? Find(ConditionKind kind)
    {
        foreach (ConditionTable table in _tables)
        {
            if (table.Kind == kind)
            {
                return table;
            }
        }

        return null;
    }

    private void Write(ConditionLine[] lines) => Array.ForEach(lines, write);
}
