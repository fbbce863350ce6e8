using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Quorum.Acls;

/// <summary>An immutable map from resource patterns to values. Finds all patterns that apply to a name with one
/// lookup for each prefix length in use, and without allocation.</summary>
/// <remarks>If the map has the prefixes <c>app</c> and <c>team-</c>, the name <c>team-orders</c> needs four lookups:
/// the name itself, the wildcard <c>*</c>, and its first three and first five characters.</remarks>
internal sealed class PatternMap<T>
{
    /// <summary>The position in <see cref="TryGetNext"/> that skips the literal name.</summary>
    public const int AfterLiteral = 1;

    private const int FirstPrefix = 2;

    private readonly ImmutableDictionary<Key, T> _values;

    // Ascending. A length stays after its last pattern is removed, which only costs a lookup.
    private readonly ImmutableArray<int> _prefixLengths;

    private PatternMap(ImmutableDictionary<Key, T> values, ImmutableArray<int> prefixLengths) =>
        (_values, _prefixLengths) = (values, prefixLengths);

    public static PatternMap<T> Empty { get; } = new(ImmutableDictionary<Key, T>.Empty, []);

    public bool IsEmpty => _values.IsEmpty;

    /// <summary>All values, in no defined order.</summary>
    public IEnumerable<T> Values => _values.Values;

    public T? Get(AclRule pattern) => _values.GetValueOrDefault(KeyOf(pattern));

    public PatternMap<T> Set(AclRule pattern, T value)
    {
        Key key = KeyOf(pattern);
        int found = key.IsPrefix ? _prefixLengths.BinarySearch(key.Length) : 0;
        return new(_values.SetItem(key, value), found < 0 ? _prefixLengths.Insert(~found, key.Length) : _prefixLengths);
    }

    public PatternMap<T> Remove(AclRule pattern) => new(_values.Remove(KeyOf(pattern)), _prefixLengths);

    /// <summary>Steps through the literal name, the wildcard, and the prefixes of the name.</summary>
    /// <param name="position">0 for the first call.</param>
    public bool TryGetNext(AclResourceType type, string name, ref int position, [MaybeNullWhen(false)] out T value)
    {
        while (position < FirstPrefix + _prefixLengths.Length)
        {
            Key key = position switch
            {
                0 => new Key(type, IsPrefix: false, name, name.Length),
                AfterLiteral => new Key(type, IsPrefix: false, AclRule.Wildcard, AclRule.Wildcard.Length),
                _ => new Key(type, IsPrefix: true, name, _prefixLengths[position - FirstPrefix]),
            };
            position++;
            if (key.Length <= key.Text.Length && _values.TryGetValue(key, out value))
            {
                return true;
            }
        }

        value = default;
        return false;
    }

    private static Key KeyOf(AclRule rule) => new(
        rule.ResourceType, rule.PatternType == AclPatternType.Prefixed, rule.ResourceName, rule.ResourceName.Length);

    private readonly record struct Key(AclResourceType Type, bool IsPrefix, string Text, int Length)
    {
        private ReadOnlySpan<char> Name => Text.AsSpan(0, Length);

        public bool Equals(Key other) =>
            Type == other.Type && IsPrefix == other.IsPrefix && Name.SequenceEqual(other.Name);

        public override int GetHashCode() => string.GetHashCode(Name) + ((int)Type * 2) + (IsPrefix ? 1 : 0);
    }
}
