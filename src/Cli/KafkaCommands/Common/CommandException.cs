namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>A failure of a command, worded as Kafka's tool words it.</summary>
/// <param name="showsUsage">True for an error in the command line.</param>
internal sealed class CommandException(string message, bool showsUsage = false) : Exception(message)
{
    public bool ShowsUsage => showsUsage;

    public static void ThrowIf(bool condition, string message, bool showsUsage = false)
    {
        if (condition)
        {
            throw new CommandException(message, showsUsage);
        }
    }
}
