using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A copy of what a save writes to one row of the application.</summary>
internal sealed class RowChange(IUpdateEntry entry)
{
    private readonly Dictionary<IPropertyBase, WrittenValue> _values =
        WrittenMembers(entry).ToDictionary(member => member, member => WrittenValue.Of(entry, member));

    public IEntityType Type { get; } = entry.EntityType;

    public EntityState State { get; } = entry.EntityState;

    public RowId[] Ids { get; } = RowId.AllOf(entry.ToEntityEntry());

    /// <summary>Returns true for an entity of the application that the next save writes.</summary>
    /// <remarks>A save marks all entities that share a changed row as modified, such as owned values, without any
    /// property. If the save fails, they stay so.</remarks>
    public static bool IsChange(IUpdateEntry entry) => entry.EntityType.ClrType != typeof(KafkaOutboxRow)
        && (entry.EntityState is EntityState.Added or EntityState.Deleted || WrittenMembers(entry).Any());

    /// <summary>Returns a property to which a later save does not write the same value, or null.</summary>
    public IPropertyBase? FindDifference(RowChange later) =>
        _values.FirstOrDefault(old => !old.Value.IsWrittenAgainBy(later._values.GetValueOrDefault(old.Key))).Key;

    public bool IsExceededBy(RowChange later) =>
        _values.Any(old => old.Value.IsExceededBy(later._values.GetValueOrDefault(old.Key)));

    private static IEnumerable<IPropertyBase> WrittenMembers(IUpdateEntry entry)
    {
        if (entry.EntityState is not (EntityState.Added or EntityState.Modified))
        {
            return [];
        }

        bool isNew = entry.EntityState == EntityState.Added;
        IEnumerable<IPropertyBase> scalars =
            entry.EntityType.GetFlattenedProperties().Where(property => isNew || entry.IsModified(property));
        return scalars.Concat(entry.EntityType.GetFlattenedComplexProperties()
            .Where(complex => complex.IsCollection && (isNew || entry.IsModified(complex))));
    }
}
