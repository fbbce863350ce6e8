using System.Reflection;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Reads data that the product keeps in private fields, so that it needs no members for its manual.</summary>
internal static class Members
{
    private const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic;

    public static T FieldOf<T>(object owner) => (T)owner.GetType().GetFields(Any | BindingFlags.Instance)
        .Single(field => field.FieldType == typeof(T)).GetValue(owner)!;

    public static IEnumerable<T> StaticFields<T>(params IEnumerable<Type> types) =>
        from type in types
        from field in type.GetFields(Any | BindingFlags.Static)
        where field.FieldType.IsAssignableTo(typeof(T))
        select (T)field.GetValue(null)!;
}
