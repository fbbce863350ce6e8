using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Words errors as Kafka's Java client does, because scripts search for these texts.</summary>
internal static class KafkaErrors
{
    public static bool IsExpected(Exception error) =>
        error is CommandException or KafkaException or ArgumentException or FormatException or IOException
            or UnauthorizedAccessException or InvalidDataException or NodeConfigException or OverflowException;

    public static string Explain(Exception error) => error switch
    {
        KafkaException kafka => Explain(new Outcome(kafka.Code, kafka.Message)),
        FileNotFoundException or DirectoryNotFoundException => $"{error.Message} (No such file or directory)",
        _ => error.Message,
    };

    public static string Explain(this Outcome result) => result switch
    {
        _ when result.Text == ErrorCodes.Message(result.Error) => ErrorCodes.KafkaMessage(result.Error),
        { Error: ErrorCode.NetworkException or ErrorCode.BrokerNotAvailable } =>
            $"Timed out waiting for a node assignment. Cause: {result.Text}",
        { Text: [>= 'a' and <= 'z', ..] } when ClientSummary(result.Error) is { } summary =>
            $"{summary} Cause: {result.Text}",
        _ => result.Text,
    };

    public static string WithClass(this Outcome result) => $"{ClassOf(result.Error)}: {result.Explain()}";

    public static string WithClass(Exception error) =>
        error is KafkaException kafka ? $"{ClassOf(kafka.Code)}: {Explain(error)}" : Explain(error);

    public static string ClassOf(ErrorCode code) => "org.apache.kafka.common.errors." + code switch
    {
        ErrorCode.NonEmptyGroup => "GroupNotEmpty",
        ErrorCode.TopicAlreadyExists => "TopicExists",
        ErrorCode.MessageTooLarge => "RecordTooLarge",
        ErrorCode.InvalidConfig => "InvalidConfiguration",
        ErrorCode.RequestTimedOut or ErrorCode.NetworkException => "Timeout",
        _ => $"{code}".Replace("Failed", "", StringComparison.Ordinal).Replace("Error", "", StringComparison.Ordinal),
    } + "Exception";

    public static void ThrowFirst<TKey>(this IReadOnlyDictionary<TKey, Outcome> results) =>
        results.Values.FirstOrDefault(result => !result.IsOk)?.ThrowIfFailed();

    /// <summary>Fails at once for addresses that no retry can reach.</summary>
    public static void CheckAddresses(string servers)
    {
        const string Prefix = "Failed to create new Kafka client";
        try
        {
            if (!servers.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(BrokerAddress.Parse).ToList()
                .Exists(address => IsResolvable(address.Host)))
            {
                throw new CommandException($"{Prefix}: No resolvable bootstrap urls given in bootstrap.servers");
            }
        }
        catch (ArgumentException)
        {
            throw new CommandException($"{Prefix}: Invalid url in bootstrap.servers: {servers}. "
                + "Please provide valid host:port like host1:9091,host2:9092");
        }
    }

    public static bool IsResolvable(string host)
    {
        try
        {
            return IPAddress.TryParse(host, out _) || Dns.GetHostAddresses(host).Length > 0;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    // Our client's own error texts start in lower case, unlike those of brokers. Explain puts this summary in Kafka's
    // words before such a text, so that scripts find the words that they search for.
    private static string? ClientSummary(ErrorCode code) => code switch
    {
        ErrorCode.UnknownTopicOrPartition => ErrorCodes.KafkaMessage(code),
        ErrorCode.OffsetOutOfRange => "Undefined or out of range offset with no reset policy for partitions.",
        ErrorCode.InvalidTopic => "Metadata response reported invalid topics.",
        ErrorCode.MessageTooLarge => "The message is larger than the configuration allows when serialized.",
        _ => null,
    };
}
