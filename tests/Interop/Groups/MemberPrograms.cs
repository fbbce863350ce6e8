using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Groups;

/// <summary>Starts the member program of a client. SESSION_MS in the environment sets its session timeout.</summary>
internal static class MemberPrograms
{
    // Compiled once: java would compile the source again for each member.
    private static readonly Lazy<Task<string>> JavaClasses = new(CompileAsync);

    /// <param name="name">The name of the topic and the group.</param>
    /// <param name="protocol">The value of group.protocol.</param>
    public static async Task<MemberProcess> StartAsync(
        GroupClient client, string bootstrap, string name, string protocol)
    {
        string[] arguments = [bootstrap, name, name, protocol];
        Dictionary<string, string> none = [];
        return client switch
        {
            GroupClient.Kcat => new("kcat", KcatArguments(bootstrap, name, protocol), none),
            GroupClient.Python => new(Installed.PythonProgram, [PathOf("confluent_member.py"), .. arguments], none),
            GroupClient.KafkaJs => StartNode(Installed.KafkaJsFolder, "kafkajs-member.js", arguments),
            GroupClient.Platformatic => StartNode(Installed.PlatformaticFolder, "platformatic-member.mjs", arguments),
            GroupClient.Java => new("java", [.. await JavaOptionsAsync(), "JavaMember", .. arguments], none),
            _ => throw new ArgumentOutOfRangeException(nameof(client)),
        };
    }

    /// <summary>Runs a class of the folder Members to its end, and returns its output.</summary>
    public static async Task<string> RunJavaAsync(params string[] classAndArguments) =>
        await Shell.RunAsync("java", [.. await JavaOptionsAsync(), .. classAndArguments]);

    private static string[] KcatArguments(string bootstrap, string name, string protocol)
    {
        string sessionMs = Environment.GetEnvironmentVariable("SESSION_MS") ?? "6000";
        string[] membership = protocol == "classic"
            ? ["-X", $"session.timeout.ms={sessionMs}", "-X", "heartbeat.interval.ms=500"]
            : ["-X", $"group.protocol={protocol}"];
        return
        [
            "-b", bootstrap, "-G", name, "-u", "-q", "-X", "auto.offset.reset=earliest",
            "-X", "auto.commit.interval.ms=200", .. membership, "-f", "%p\\t%o\\t%k\\t%s\\n", name,
        ];
    }

    private static MemberProcess StartNode(string packages, string file, string[] arguments) => new(
        "node", [PathOf(file), .. arguments],
        new Dictionary<string, string>
        {
            ["NODE_PATH"] = Path.Combine(packages, "node_modules"),
            ["KAFKAJS_NO_PARTITIONER_WARNING"] = "1",
        });

    private static async Task<string[]> JavaOptionsAsync() =>
    [
        "-Xmx256M", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp",
        $"{await JavaClasses.Value}:{Installed.JavaClassPath}",
    ];

    private static async Task<string> CompileAsync()
    {
        string folder = Repository.ArtifactOf("members");
        await Shell.RunAsync(
            "javac",
            ["-cp", Installed.JavaClassPath!, "-d", folder, PathOf("JavaMember.java"), PathOf("JavaReader.java")]);
        return folder;
    }

    private static string PathOf(string file) => Repository.PathOf("tests", "Interop", "Members", file);
}
