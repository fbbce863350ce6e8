using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>An enum member as a record spells it. Another registry may have written one that is unknown here.</summary>
internal sealed record StoredName<T>(string Text)
    where T : struct, Enum
{
    public T? Known { get; } = EnumNames.FromUpper<T>(Text);

    public static StoredName<T>? From(string? text) => text is null ? null : new(text);
}
