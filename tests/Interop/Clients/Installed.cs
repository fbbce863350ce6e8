using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Clients;

/// <summary>Detects the clients that scripts/lib/install-clients.sh installs. The property of a client is the reason to
/// skip its tests, or null if it is installed. With CI=true, the tests of those clients fail instead.</summary>
internal static class Installed
{
    public static string? Kcat => Missing("kcat", "kcat");

    public static string? Jq => Missing("jq", "jq");

    public static string? Chromium => Missing("chromium", "chromium");

    public static string? Prometheus => Missing("promtool", "prometheus") ?? Missing("prometheus", "prometheus");

    public static string? KafkaJs => MissingOfNpm("kafkajs", KafkaJsFolder);

    public static string? Platformatic => MissingOfNpm("@platformatic/kafka", PlatformaticFolder);

    public static string? SchemaClients => MissingOfNpm("@confluentinc/schemaregistry", SchemaClientsFolder)
        ?? MissingOfNpm("@kafkajs/confluent-schema-registry", SchemaClientsFolder);

    public static string SchemaClientsFolder { get; } = Repository.ArtifactOf("schema-clients");

    public static string? Python => Reason(
        Directory.Exists("/usr/lib/python3/dist-packages/confluent_kafka"),
        "confluent-kafka for Python is not installed (Debian's python3-confluent-kafka)");

    public static string? Checkers => MissingOfNpm("typescript", Repository.ArtifactOf("typescript")) ?? Reason(
        Shell.Exists("shellcheck") || Directory.Exists(Repository.ArtifactOf("shellcheck")),
        "shellcheck is not installed (Debian's package shellcheck)");

    public static string? Helm => Reason(
        Shell.Exists("helm") || Directory.Exists(Repository.ArtifactOf("helm")),
        "helm is not installed (scripts/lib/install-clients.sh does it, with micromamba)");

    public static string? Java => JavaClassPath is null || !Shell.Exists("javac")
        ? "Kafka's Java client is not there (KRAFTSHARP_KAFKA_HOME names Kafka's folder, a JDK runs it)"
        : null;

    /// <summary>The folder with Apache Kafka and the differential tester, or null.</summary>
    public static string? PeersFolder { get; } = FindPeers();

    public static string? JavaClassPath { get; } =
        FindKafkaJars(Environment.GetEnvironmentVariable("KRAFTSHARP_KAFKA_HOME"))
        ?? FindKafkaJars(PeersFolder is null ? null : Path.Combine(PeersFolder, "kafka"));

    /// <summary>The reason to skip the differential tests, or null.</summary>
    public static string? Peers => PeersFolder is null || !Shell.Exists("java")
        ? "the differential tester is not there (KRAFTSHARP_PEERS names its folder, java runs it)"
        : null;

    public static string KafkaJsFolder { get; } = Repository.ArtifactOf("kafkajs");

    public static string PlatformaticFolder { get; } = Repository.ArtifactOf("platformatic");

    /// <summary>Debian's Python, which has Debian's packages.</summary>
    public static string PythonProgram => "/usr/bin/python3";

    private static string? FindKafkaJars(string? home) => string.IsNullOrEmpty(home) ? null : Path.Combine(
        Array.Find([Path.Combine(home, "libs"), Path.Combine(home, "server")], Directory.Exists) ?? home, "*");

    private static string? FindPeers()
    {
        string? named = Environment.GetEnvironmentVariable("KRAFTSHARP_PEERS");
        string? folder = Directory.Exists(named) ? named : null;
        Repository.NoteRecordings("Kafka's responses", Shell.Exists("java") ? folder : null);
        return folder;
    }

    private static string? Missing(string program, string package) =>
        Reason(Shell.Exists(program), $"{program} is not installed (Debian's package {package})");

    private static string? MissingOfNpm(string package, string folder) => Reason(
        Shell.Exists("node") && File.Exists(Path.Combine(folder, "node_modules", package, "package.json")),
        $"{package} is not installed (scripts/lib/install-clients.sh does it, with node and npm)");

    private static string? Reason(bool isInstalled, string reason) =>
        isInstalled || Environment.GetEnvironmentVariable("CI") == "true" ? null : reason;
}
