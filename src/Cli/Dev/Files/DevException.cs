namespace KRaftSharp.Cli.Dev;

/// <summary>A failure of a <c>dev</c> command. The message includes the remedy.</summary>
internal sealed class DevException(string message) : Exception(message)
{
    public static void ThrowIf(bool condition, string message)
    {
        if (condition)
        {
            throw new DevException(message);
        }
    }
}
