using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Client.Configuration;

/// <summary>A parser for Java <c>.properties</c> files.</summary>
internal static class PropertyFile
{
    /// <summary>Returns the keys and values. For a duplicate key, the last value wins.</summary>
    /// <remarks>Comments begin with # or !. A trailing backslash continues a line. The escapes are \t \n \r \f \uXXXX
    /// and a backslash before any other character. Key and value are separated by =, : or white space.</remarks>
    /// <exception cref="KafkaConfigException">A \u without four hexadecimal digits.</exception>
    public static IReadOnlyDictionary<string, string> Parse(string text)
    {
        try
        {
            return PropertyText.Parse(text);
        }
        catch (FormatException error)
        {
            throw new KafkaConfigException(error.Message, error);
        }
    }
}
