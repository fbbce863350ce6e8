using System.Diagnostics.CodeAnalysis;
using System.Text;
using KRaftSharp.Testing.Records;

namespace KRaftSharp.Testing;

/// <summary>A key, a value or a header. Give a <c>byte[]</c>, or a string for its UTF-8.</summary>
public sealed class TestBytes
{
    private TestBytes(byte[] bytes) => Bytes = bytes;

    internal byte[] Bytes { get; }

    [return: NotNullIfNotNull(nameof(bytes))]
    public static implicit operator TestBytes?(byte[]? bytes) => bytes is null ? null : new(bytes);

    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator TestBytes?(string? text) => text is null ? null : new(Encoding.UTF8.GetBytes(text));

    public override string ToString() => ByteText.Of(Bytes);
}
