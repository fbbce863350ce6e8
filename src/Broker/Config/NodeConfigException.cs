namespace KRaftSharp.Broker.Config;

/// <summary>An invalid configuration. The message names the key, its value and the allowed values.</summary>
public sealed class NodeConfigException : Exception
{
    public NodeConfigException(string message)
        : base(message)
    {
    }

    public NodeConfigException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    internal static NodeConfigException InvalidValue(string key, string value, string allowed) =>
        new($"Invalid value {value} for configuration {key}: {allowed}{InvisibleCharacter(value)}");

    // A value that was copied from a web page often has a no-break space.
    private static string InvisibleCharacter(string value) =>
        value.FirstOrDefault(c => !char.IsAscii(c) && char.IsWhiteSpace(c)) is not '\0' and var found
            ? $" (it contains the invisible character U+{(int)found:X4})"
            : "";
}
