using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A copy of all that one save writes to the application's rows.</summary>
/// <remarks>Suppose that a save of a job with the status "done" fails, and the catch block saves it as "failed". EF
/// Core reports only that the job is modified. The copy of the failed save shows that the event "done" is out of date.
/// </remarks>
internal sealed class ChangeSet
{
    private readonly List<RowChange> _rows;
    private readonly ILookup<RowId, RowChange> _byId;

    public ChangeSet(IEnumerable<IUpdateEntry> entries)
    {
        _rows = [.. entries.Where(RowChange.IsChange).Select(entry => new RowChange(entry))];
        _byId = _rows.SelectMany(row => row.Ids, (row, id) => (Id: id, Row: row))
            .ToLookup(pair => pair.Id, pair => pair.Row);
    }

    public bool Writes(RowId row) => _byId.Contains(row);

    /// <summary>Describes a change of this save that a later save does not make again, or returns null.</summary>
    /// <param name="only">The row to compare, or null for all rows.</param>
    public string? DescribeDifference(ChangeSet later, RowId? only = null) =>
        (only is null ? _rows : _byId[only]).Select(row => Describe(row, later)).FirstOrDefault(it => it is not null);

    /// <summary>Returns true if a later save can be a retry of this one, and no further work. A second deposit has an
    /// equal event too, but it adds a row or moves a balance further.</summary>
    public bool CanBeRetriedBy(ChangeSet later) => later._rows.Count <= _rows.Count
        && !_rows.Exists(row => later.CounterpartOf(row) is { } again && row.IsExceededBy(again));

    private static string? Describe(RowChange row, ChangeSet later)
    {
        if (later.CounterpartOf(row) is { } again)
        {
            return row.FindDifference(again) is { } property
                ? $"this save does not write the same value to {row.Type.ShortName()}.{property.Name}"
                : null;
        }

        string verb = row.State switch
        {
            EntityState.Added => "insert",
            EntityState.Deleted => "delete",
            _ => "update",
        };
        return $"this save does not {verb} the same {row.Type.ShortName()}";
    }

    private RowChange? CounterpartOf(RowChange row) =>
        row.Ids.SelectMany(id => _byId[id]).FirstOrDefault(own => own.Type == row.Type && own.State == row.State);
}
