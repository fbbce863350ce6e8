using System.Text.RegularExpressions;

namespace KRaftSharp.Cli.Dev;

/// <summary>Prints the commands and the code with which clients reach a secure cluster.</summary>
internal static partial class ClientLines
{
    /// <param name="tool">The command by which the user runs this tool.</param>
    public static void Print(ClusterFolder folder, string tool, TextWriter output)
    {
        ClusterSecrets secrets = new(folder);
        (string servers, string password) = (secrets.BootstrapServers, secrets.PasswordOf(ClusterSecrets.Alice));
        string FileOf(string name) => Quote(secrets.PathOf(name));

        // PowerShell has a command of its own with the name curl.
        (string export, string curl) = OperatingSystem.IsWindows() ? ("$env:", "curl.exe") : ("export ", "curl");
        output.WriteLine($$"""

            Users (SCRAM or PLAIN):
              admin  {{secrets.PasswordOf(ClusterSecrets.Admin)}}  super user
              alice  {{password}}  topics, groups and transactional ids that start with "demo"; not the topic "secret"
            The CLI:
              {{export}}KRAFTSHARP_COMMAND_CONFIG={{FileOf("admin.properties")}}
              {{tool}} acls list
            kcat:
              echo hello | kcat -F {{FileOf("alice.conf")}} -P -t demo
            Java:
              kafka-topics.sh --bootstrap-server {{servers}} --command-config {{FileOf("alice.properties")}} --list
            Confluent.Kafka:
              new ProducerConfig { BootstrapServers = "{{servers}}",
                SecurityProtocol = SecurityProtocol.SaslSsl, SslCaLocation = "{{secrets.ConfigPath}}/ca.pem",
                SaslMechanism = SaslMechanism.ScramSha512, SaslUsername = "alice", SaslPassword = "{{password}}" }
            KRaftSharp.Client:
              KafkaProducer.Create(ProducerOptions.FromProperties(KRaftSharp.Client.Configuration.PropertyFile.Parse(
                File.ReadAllText("{{secrets.ConfigPath}}/alice.properties"))))
            """);
        NodeFiles first = folder.ListNodes()[0];
        if (first.List(NodeFiles.RegistryKey) is [var registry, ..])
        {
            output.WriteLine($$"""
                Schema registry:
                  new SchemaRegistryClient(new SchemaRegistryOptions { Urls = "{{registry}}",
                    Credentials = new("alice", "{{password}}") })
                """);
        }

        if (first.List(NodeFiles.AdminKey) is [var url, ..])
        {
            output.WriteLine($"HTTP:\n  {curl} --noproxy {NodeFiles.Host} -u alice:{password} {url}/v1/topics");
        }
    }

    /// <summary>Makes a path one word of PowerShell or of a Unix shell.</summary>
    private static string Quote(string path) => OperatingSystem.IsWindows()
        ? $"'{path.Replace("'", "''", StringComparison.Ordinal)}'"
        : SpecialCharacter().Replace(path, @"\$0");

    [GeneratedRegex("""[ \t!"$&'()*,;<>?\[\\\]^`{|}]""")]
    private static partial Regex SpecialCharacter();
}
