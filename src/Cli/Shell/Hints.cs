using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli;

/// <summary>Suggestions for fixing errors.</summary>
internal static class Hints
{
    public const string Health = "'kraftsharp cluster health' shows the nodes and partitions in trouble";

    public const string CopyTopic = "create a new topic, and copy the records with 'kraftsharp consume OLD "
        + "--from-beginning --until-end --format json | kraftsharp produce NEW "
        + "--format json --partitioner murmur2' (crc32 if the producers use librdkafka)";

    /// <summary>The hint for a timeout in a cluster that has responded to the command.</summary>
    public const string ForSilence = $"{Health}; --timeout-ms waits longer";

    /// <summary>Like the hint for the error's code, but recognizes a broker that runs with other security, and an
    /// error of the identity provider.</summary>
    public static string? For(ErrorCode error, string message, string servers)
    {
        if (message.Contains(OAuthTokenSource.UrlKey, StringComparison.Ordinal))
        {
            return "the broker was reached, but no token was available: check the identity provider, and the "
                + "sasl.oauthbearer.* settings in --command-config";
        }

        // The message of a timeout names the error of the last attempt, and the hint for that error helps more.
        foreach (ErrorCode cause in (ErrorCode[])[ErrorCode.NotEnoughReplicas, ErrorCode.KafkaStorageError])
        {
            if (message.Contains(ErrorCodes.KafkaName(cause), StringComparison.Ordinal))
            {
                return For(cause, servers);
            }
        }

        if (message.Contains(KnownCauses.UnknownHost, StringComparison.Ordinal))
        {
            return "check the spelling of the host, and that this machine's DNS knows it";
        }

        // Kafka has no error code for a failed TLS handshake, so it has the same code as a wrong password.
        if (error == ErrorCode.SaslAuthenticationFailed && message.Contains(KnownCauses.Tls, StringComparison.Ordinal))
        {
            return "check the address, and the ssl.* settings in --command-config";
        }

        if (message.Contains(KnownCauses.HttpPort, StringComparison.Ordinal))
        {
            return "name the port for Kafka clients with -b HOST:PORT, such as 9092";
        }

        if (message.EndsWith(KnownCauses.NoLeader, StringComparison.Ordinal))
        {
            return For(ErrorCode.LeaderNotAvailable, servers);
        }

        return message.Contains(KnownCauses.SetSecurity, StringComparison.Ordinal)
            ? "put security.protocol and the credentials into the file of --command-config or KRAFTSHARP_COMMAND_CONFIG"
            : For(error, servers);
    }

    /// <summary>Returns the hint for an error in the arguments or in the client config, or null.</summary>
    public static string? ForInput(string message, IReadOnlyDictionary<string, string> properties) =>
        ConfigValue.AdviceOnQuotes(message, properties)
        ?? (message.StartsWith(KnownCauses.InvalidUrl, StringComparison.Ordinal)
            ? "write each broker as HOST:PORT, such as localhost:9092, with commas between them"
            : null);

    public static string ForNoBroker(string servers) =>
        $"is a broker running at {servers}? start one with 'kraftsharp dev up' or 'kraftsharp server', or name "
        + "another with -b HOST:PORT; --timeout-ms waits longer, also for a broker that is starting. A broker "
        + "that waits for the quorum serves no clients: ask it with 'kraftsharp cluster health --admin URL'";

    /// <returns>The hint, or null if there is none.</returns>
    private static string? For(ErrorCode error, string servers) => error switch
    {
        ErrorCode.NetworkException or ErrorCode.RequestTimedOut => ForNoBroker(servers),
        ErrorCode.KafkaStorageError => "a disk is full or has failed: 'kraftsharp cluster health' shows which",
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId =>
            "'kraftsharp topics list' shows the existing topics",
        ErrorCode.TopicAlreadyExists =>
            "if it was created while your command ran, repeat the command. Otherwise change it with "
            + "'kraftsharp topics alter', or let 'kraftsharp topics create' skip it with --if-not-exists",
        ErrorCode.ThrottlingQuotaExceeded => "controller_mutation_rate limits the partitions that you may create or "
            + "delete: 'kraftsharp quotas list' shows it. Without --timeout-ms, a command waits for this quota",
        ErrorCode.GroupIdNotFound => "'kraftsharp groups list' shows the existing groups",
        ErrorCode.NonEmptyGroup or ErrorCode.UnknownMemberId or ErrorCode.GroupSubscribedToTopic =>
            "stop the group's members first: 'kraftsharp groups describe GROUP' shows them. "
            + "One that has crashed stays until its session times out",
        ErrorCode.TransactionalIdNotFound => "'kraftsharp transactions list' shows the existing ids",
        ErrorCode.UnsupportedVersion => "this operation needs newer brokers or a higher metadata.version",
        ErrorCode.SecurityDisabled => "the brokers have no authorizer: set authorizer.class.name",
        ErrorCode.SaslAuthenticationFailed =>
            "check the user, password, sasl.mechanism and ssl.* settings in --command-config; a SCRAM user needs a "
            + "password for that mechanism ('kraftsharp users set')",
        ErrorCode.DelegationTokenAuthDisabled => "set the same delegation.token.secret.key on all nodes",
        ErrorCode.DelegationTokenRequestNotAllowed =>
            "authenticate with --command-config, by SASL or a client certificate but not with a token",
        ErrorCode.DelegationTokenOwnerMismatch => "only the owner and the renewers may renew or expire a token",
        ErrorCode.DelegationTokenAuthorizationFailed =>
            "an administrator may allow it with 'kraftsharp acls add --user-principal OWNER --operation create-tokens'",
        ErrorCode.InvalidReplicationFactor => "'kraftsharp cluster describe' shows how many brokers there are",
        ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend =>
            "'kraftsharp topics describe TOPIC' shows which replicas are out of sync",
        ErrorCode.LeaderNotAvailable => "'kraftsharp topics describe TOPIC' shows which replicas are offline",
        ErrorCode.MessageTooLarge => "'kraftsharp topics alter TOPIC --config max.message.bytes=SIZE' raises the limit "
            + "of a topic, and max.request.size in --command-config that of a command",
        ErrorCode.ElectionNotNeeded => "the partition already has the requested leader",
        ErrorCode.InvalidConfig => "'kraftsharp configs describe TYPE NAME --all' shows the settings and their values",
        ErrorCode.BrokerNotAvailable => "'kraftsharp cluster describe' shows the brokers",
        _ => null,
    };

    /// <summary>Returns a question that offers the similar names, or null if there are none.</summary>
    public static string? Suggest(string wrong, IEnumerable<string> known) => SimilarNames.Hint(wrong, known);
}
