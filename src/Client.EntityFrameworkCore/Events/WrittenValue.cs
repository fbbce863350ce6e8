using System.Collections;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A copy of the value that a save writes to one property.</summary>
internal abstract record WrittenValue
{
    public static WrittenValue Of(IUpdateEntry entry, IPropertyBase member)
    {
        if (member is not IProperty property)
        {
            return OfMember(member, entry.GetCurrentValue(member));
        }

        if (entry.HasTemporaryValue(property) || entry.IsStoreGenerated(property))
        {
            return new Unstable();
        }

        bool hasOriginal = entry.EntityState == EntityState.Modified && entry.CanHaveOriginalValue(property);
        return OfScalar(
            property, entry.GetCurrentValue(property), hasOriginal ? entry.GetOriginalValue(property) : null);
    }

    /// <param name="later">The value of a later save, or null if that save does not write the property.</param>
    public bool IsWrittenAgainBy(WrittenValue? later) => (this, later) switch
    {
        (Unstable, _) or (_, Unstable) => true,
        (Scalar old, Scalar now) => old.Property.GetValueComparer().Equals(old.Value, now.Value),
        (Composite old, Composite now) => old.Parts.Count == now.Parts.Count
            && old.Parts.Zip(now.Parts).All(pair => pair.First.IsWrittenAgainBy(pair.Second)),
        _ => false,
    };

    /// <summary>Returns true if a later save moves this number further from the same original value, as a second
    /// deposit does. After a reload, the original value is another one, or the number has moved only once.</summary>
    public bool IsExceededBy(WrittenValue? later) => (this, later) is (Scalar old, Scalar now)
        && Equals(old.Original, now.Original) && now.Distance > old.Distance;

    private static WrittenValue OfScalar(IProperty property, object? value, object? original) =>
        property.IsConcurrencyToken || value is DateTime or DateTimeOffset
            ? new Unstable()
            : new Scalar(property, property.GetValueComparer().Snapshot(value), original);

    // The entry of an entity has no accessors for the elements of its complex collections.
    private static WrittenValue OfMember(IPropertyBase member, object? value) => (member, value) switch
    {
        (IProperty property, _) => OfScalar(property, value, original: null),
        (IComplexProperty { IsCollection: true } list, IEnumerable elements) =>
            new Composite([.. elements.Cast<object?>().Select(element => OfComplex(list.ComplexType, element))]),
        _ => OfComplex(((IComplexProperty)member).ComplexType, value),
    };

    private static Composite OfComplex(IComplexType type, object? value) => new(value is null
        ? []
        : [
            .. from member in type.GetProperties().Concat<IPropertyBase>(type.GetComplexProperties())
               where !member.IsShadowProperty()
               select OfMember(member, member.GetGetter().GetClrValue(value)),
        ]);

    /// <summary>A value that each attempt of the same work may choose anew: a generated value, a concurrency token or
    /// a time.</summary>
    private sealed record Unstable : WrittenValue;

    private sealed record Composite(List<WrittenValue> Parts) : WrittenValue;

    /// <param name="Original">The value that was loaded, or null for a new row.</param>
    private sealed record Scalar(IProperty Property, object? Value, object? Original) : WrittenValue
    {
        public double Distance => Math.Abs(NumberOf(Value) - NumberOf(Original));

        private static double NumberOf(object? value) =>
            value is not Enum && Convert.GetTypeCode(value) is >= TypeCode.SByte and <= TypeCode.Decimal
                ? Convert.ToDouble(value, CultureInfo.InvariantCulture)
                : 0;
    }
}
