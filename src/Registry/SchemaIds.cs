using KRaftSharp.Registry.State;

namespace KRaftSharp.Registry;

/// <summary>The meaning of each id in a registry, from the records of its topic.</summary>
public sealed class SchemaIds
{
    private RegistryState _state = new();

    public void Add(IEnumerable<SchemaRecord> records)
    {
        foreach (SchemaRecord record in records)
        {
            try
            {
                _state = _state.Apply(record);
            }
            catch (FormatException)
            {
                // A registry skips such a record too, so it defines no id.
            }
        }
    }

    /// <summary>Returns the ids that another registry lacks, or has taken for another schema.</summary>
    public IEnumerable<(int Id, string Subject, bool IsTaken)> Except(SchemaIds other) =>
        from version in _state.Subjects.Values.SelectMany(versions => versions.Values)
            .DistinctBy(version => (version.Context, version.Id))
        let theirs = other._state.WithId(version.Context, version.Id).FirstOrDefault()
        where theirs?.Content.HasSameText(version.Content) != true
        orderby version.Id
        select (version.Id, version.Subject, theirs is not null);
}
