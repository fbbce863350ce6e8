namespace KRaftSharp.Protocol.Properties;

/// <summary>Thrown when a config provider is misconfigured or cannot read a value.</summary>
public sealed class ConfigProviderException : Exception
{
    public ConfigProviderException(string message)
        : base(message)
    {
    }

    public ConfigProviderException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
