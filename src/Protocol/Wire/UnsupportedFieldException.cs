using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Protocol;

/// <summary>Thrown when a message cannot be written at the requested version. Indicates a bug in the caller.</summary>
public sealed class UnsupportedFieldException : Exception
{
    public UnsupportedFieldException(string message)
        : base(message)
    {
    }

    [DoesNotReturn]
    internal static void ThrowAbsent(string field, short version) =>
        throw new UnsupportedFieldException($"{field} is set, but version {version} does not have it.");

    [DoesNotReturn]
    internal static void ThrowNull() =>
        throw new UnsupportedFieldException("A field is null that may not be null in this version.");

    [DoesNotReturn]
    internal static void ThrowTooLong(int length) =>
        throw new UnsupportedFieldException($"A string of {length} bytes is longer than 32767.");

    [DoesNotReturn]
    internal static void ThrowVersion(string message, short version) =>
        throw new UnsupportedFieldException($"{message} has no version {version}.");
}
