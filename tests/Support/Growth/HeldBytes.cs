using System.Reflection;
using System.Runtime.CompilerServices;

namespace KRaftSharp.Tests.Growth;

/// <summary>Estimates the heap that an object keeps alive. The collector's count would include other tests.</summary>
internal static class HeldBytes
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static long Of(object root)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Stack<object?> open = new([root]);
        long bytes = 0;
        while (open.TryPop(out object? one))
        {
            if (one is null or Delegate or MemberInfo or Pointer or Task or TimeProvider
                || one.GetType().IsPrimitive || (one is not ValueType && !seen.Add(one)))
            {
                continue;
            }

            bytes += one is string text ? sizeof(char) * text.Length : 0;
            bytes += one is Array array ? AddItems(array, open) : AddFields(one, open);
        }

        return bytes;
    }

    private static long AddItems(Array array, Stack<object?> open)
    {
        Type item = array.GetType().GetElementType()!;
        foreach (object? value in item.IsPrimitive ? Array.Empty<object>() : array)
        {
            open.Push(value);
        }

        return (3 * IntPtr.Size) + (array.LongLength * RuntimeHelpers.SizeOf(item.TypeHandle));
    }

    private static long AddFields(object one, Stack<object?> open)
    {
        long bytes = 2 * IntPtr.Size;
        for (Type? type = one.GetType(); type is not null; type = type.BaseType)
        {
            foreach (FieldInfo field in type.GetFields(OwnFields))
            {
                bytes += RuntimeHelpers.SizeOf(field.FieldType.TypeHandle);
                open.Push(field.GetValue(one));
            }
        }

        return one is ValueType ? 0 : bytes; // its holder has counted it
    }
}
