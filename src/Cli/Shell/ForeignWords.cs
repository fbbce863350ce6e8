namespace KRaftSharp.Cli;

/// <summary>The commands and options that users know from kcat, rpk and Kafka's tools, or often try in vain, each with
/// what does the same here.</summary>
internal static class ForeignWords
{
    private const string Consume = "'kraftsharp consume TOPIC --from-beginning' prints records";
    private const string Produce = "'kraftsharp produce TOPIC' sends the lines of the standard input";

    /// <summary>Returns null for any other word.</summary>
    /// <param name="command">A path such as <c>topics create</c>; empty for the program itself.</param>
    public static string? AdviceFor(string command, string word) => (command switch
    {
        "" => AtTheTop(word.EndsWith(".sh", StringComparison.Ordinal) ? word[..^".sh".Length] : word),
        "produce" or "consume" or "search" => OfRecords(command, word),
        _ => OfAdministration(command, word),
    }) ?? (command is "" ? null : OfConnection(word));

    private static string? AtTheTop(string word) => word switch
    {
        "-C" or "console-consumer" or "read" or "tail" or "cat" => Consume,
        "-P" or "console-producer" or "write" or "send" or "publish" => Produce,
        "-G" => "'kraftsharp consume TOPIC --group GROUP' reads as a member of a group",
        "-L" or "metadata" => "'kraftsharp cluster describe' shows the brokers, and 'kraftsharp topics describe' the "
            + "partitions",
        "-Q" or "get-offsets" => "'kraftsharp partitions offsets TOPIC' shows offsets",
        "kcat" or "kafkacat" or "rpk" => $"{Consume}, {Produce}, and 'kraftsharp topics list' shows the topics",
        "consumer-groups" or "consumer-group" or "consumers" or "share-groups" =>
            "'kraftsharp groups' lists, describes, resets and deletes groups",
        "kafka-streams-groups" or "streams-groups" =>
            "'kraftsharp groups' lists, describes, resets and deletes streams groups, as in 'kraftsharp groups list "
            + "--type streams'",
        "lag" => "'kraftsharp groups list' shows the lag of each group, and 'kraftsharp groups describe GROUP' that of "
            + "each partition",
        "status" or "info" or "ping" =>
            "'kraftsharp cluster health' checks a cluster, and 'kraftsharp dev status' shows the local one",
        "brokers" or "broker" or "nodes" => "'kraftsharp cluster describe' shows the brokers",
        "start" or "container" => "'kraftsharp dev up' starts a local cluster, and 'kraftsharp server' one node",
        "stop" => "'kraftsharp dev down' stops the local cluster",
        "registry" or "schema-registry" or "subjects" => "'kraftsharp schemas' works with the schema registry",
        "security" => "'kraftsharp users' and 'kraftsharp acls' manage credentials and permissions",
        "reassign-partitions" => "'kraftsharp partitions reassign TOPIC' moves replicas",
        "leader-election" => "'kraftsharp partitions elect' elects leaders",
        "metadata-quorum" => "'kraftsharp quorum describe' shows the controllers",
        "context" or "contexts" => "'kraftsharp profiles' stores clusters under names",
        _ => null,
    };

    private static string? OfRecords(string command, string word) => (command, word) switch
    {
        ("produce", not ['-', ..]) =>
            "records come from the standard input, or from one --file, so run the command once for each file. To send "
            + "a file as a single record, use --whole --file FILE",
        ("produce", "-K" or "--property" or "--reader-property") =>
            "--key-separator splits each line into key and value, and --header adds a header",
        ("produce", "-l") => "--file sends the lines of a file",
        ("produce", "-P") => Produce,
        ("search", not ['-', ..]) =>
            "give several topics with commas, as in 'kraftsharp search orders,payments TEXT', and put a text with "
            + "spaces in quotes",
        ("consume", "--until") =>
            "'kraftsharp search TOPIC --since TIME --until TIME' reads a time range, and --until-end stops at the end",
        ("consume", "--tail" or "--last" or "--newest-first") =>
            "'kraftsharp search TOPIC --newest-first -n 3' prints the newest three records of all partitions",
        ("consume", "--from-offset" or "--to-offset") =>
            "'kraftsharp search TOPIC --from-offset FIRST --to-offset LAST' reads a range of offsets",
        ("consume", "--key") => "'kraftsharp search TOPIC --key KEY' prints the records of a key",
        ("consume", "-C") => Consume,
        ("consume", "-G") => "--group joins a consumer group",
        ("consume", "--earliest" or "--beginning") => "--from-beginning starts at the oldest record",
        ("consume", "--follow") => "consume waits for new records unless you add --until-end",
        ("consume" or "search", "-c" or "--num" or "--limit") => "--max-messages (-n) stops after a number of records",
        ("consume" or "search", "-J" or "--json") => "--format json prints each record as JSON",
        ("consume" or "search", "-K" or "--print-key" or "--property" or "--formatter-property") =>
            @"--format '%k\t%s\n' prints the key and the value, and --format json the whole record",
        ("consume" or "search", "--count") => OfAdministration("topics", "count"),
        _ => null,
    };

    private static string? OfAdministration(string command, string word) => (command, word) switch
    {
        ("topics", "count") =>
            @"""kraftsharp search TOPIC --format '%o\n' | wc -l"" counts the records, or the hits of a condition",
        ("topics", "purge" or "truncate" or "empty" or "clear" or "trim-prefix") =>
            "'kraftsharp topics delete-records TOPIC --all' deletes all records, and keeps the topic",
        ("topics", "add-partitions") => "'kraftsharp topics alter TOPIC --partitions TOTAL' adds partitions",
        ("topics", "alter-config") or ("topics alter", "--set" or "--add-config") =>
            "'kraftsharp topics alter TOPIC --config KEY=VALUE' changes a setting",
        ("topics create", "--replicas" or "--rf") => "--replication-factor sets the number of replicas",
        ("topics create", "--topic-config") => "--config KEY=VALUE gives the topic a setting",
        ("topics alter", "--replication-factor" or "--replicas" or "-r") =>
            "'kraftsharp partitions reassign TOPIC --replication-factor N' changes the number of replicas",
        ("topics", "rename" or "copy") or ("topics alter", "--name" or "--rename") =>
            $"a topic keeps its name, so {Hints.CopyTopic}",
        ("groups", "lag" or "offsets" or "members") =>
            "'kraftsharp groups describe GROUP' shows the members, the offsets and the lag",
        ("groups", "seek" or "rewind") => "'kraftsharp groups reset-offsets GROUP TOPIC --to-earliest' moves a group",
        ("groups", "offset-delete") => "'kraftsharp groups delete-offsets GROUP TOPIC' deletes offsets",
        ("groups list", "--topic") =>
            "'kraftsharp clients --topic TOPIC' shows who reads a topic now, and 'kraftsharp groups describe' shows "
            + "the topics of each group",
        ("cluster", "status") => AtTheTop("status"),
        ("cluster", "config") => "'kraftsharp configs describe broker 1' shows the settings of a broker",
        ("cluster", "metadata" or "brokers") => AtTheTop("brokers"),
        ("configs alter" or "configs describe", "--entity-type" or "--entity-name" or "--add-config") =>
            "write the type and the name without options, as in 'kraftsharp configs alter topic orders --set "
            + "KEY=VALUE'",
        _ => null,
    };

    private static string? OfConnection(string word) => word switch
    {
        "--brokers" or "--broker-list" or "--bootstrap-servers" or "--zookeeper" =>
            "--bootstrap-server (-b) takes the addresses of the brokers",
        "-X" or "--consumer.config" or "--producer.config" or "--consumer-property" or "--producer-property"
            or "--command-property" => "client settings go into the file of --command-config",
        _ => null,
    };
}
