using KRaftSharp.Registry.State;

namespace KRaftSharp.Registry;

/// <summary>The schema that each id stands for in a registry, built from the records of its topic. A mirror uses it to
/// compare the source's registry with that of its own cluster.</summary>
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

    /// <summary>Returns the subject of a topic's keys or values, and the type of its latest version, such as AVRO.
    /// Returns null if there is no such subject.</summary>
    public (string Subject, string Type)? Find(SubjectRule rule) =>
        rule.SubjectIn(_state, typeName: null) is { } subject && _state.Latest(subject) is { } latest
            ? (subject, latest.Content.Type)
            : null;

    /// <summary>Returns the ids of this registry that the other one lacks, or uses for a different schema
    /// (<c>IsTaken</c>).</summary>
    public IEnumerable<(int Id, string Subject, bool IsTaken)> Except(SchemaIds other) =>
        from version in _state.Subjects.Values.SelectMany(versions => versions.Values)
            .DistinctBy(version => (version.Context, version.Id))
        let theirs = other._state.WithId(version.Context, version.Id).FirstOrDefault()
        where theirs?.Content.HasSameText(version.Content) != true
        orderby version.Id
        select (version.Id, version.Subject, theirs is not null);
}
