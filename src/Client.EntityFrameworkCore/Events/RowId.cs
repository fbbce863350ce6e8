using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Identifies a row of the application, either by its entity or by its primary key.</summary>
/// <remarks>Both are needed. A new order may have no key yet, and a repository may detach an order and update a copy.
/// </remarks>
internal sealed class RowId : IEquatable<RowId>
{
    // The entity, or the IKey whose values follow.
    private readonly object _owner;
    private readonly KeyPart[] _key;

    private RowId(object owner, KeyPart[] key)
    {
        _owner = owner;
        _key = key;
    }

    public static RowId OfEntity(object entity) => new(entity, []);

    /// <summary>Returns the id of the entry's entity, and the id of its key unless that key is temporary.</summary>
    public static RowId[] AllOf(EntityEntry entry)
    {
        IKey key = entry.Metadata.FindPrimaryKey()!;
        PropertyEntry[] parts = [.. key.Properties.Select(entry.Property)];
        return Array.Exists(parts, part => part.IsTemporary)
            ? [OfEntity(entry.Entity)]
            : [OfEntity(entry.Entity), new(key, Array.ConvertAll(parts, KeyPart.Of))];
    }

    public bool Equals(RowId? other) => ReferenceEquals(_owner, other?._owner) && _key.SequenceEqual(other._key);

    public override bool Equals(object? obj) => Equals(obj as RowId);

    public override int GetHashCode() =>
        _key.Aggregate(RuntimeHelpers.GetHashCode(_owner), (hash, part) => HashCode.Combine(hash, part));

    private readonly record struct KeyPart(ValueComparer Comparer, object? Value)
    {
        public static KeyPart Of(PropertyEntry part) => new(part.Metadata.GetKeyValueComparer(), part.CurrentValue);

        public bool Equals(KeyPart other) => Comparer.Equals(Value, other.Value);

        public override int GetHashCode() => Comparer.GetHashCode(Value);
    }
}
