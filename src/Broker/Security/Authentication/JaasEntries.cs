using System.Text.RegularExpressions;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>Finds the JAAS entry of a listener and mechanism: in the config, or in the file that KAFKA_OPTS
/// names.</summary>
/// <param name="javaOptions">The value of KAFKA_OPTS.</param>
internal sealed partial class JaasEntries(string? javaOptions)
{
    public const string Key = "sasl.jaas.config";

    private const string FileProperty = "java.security.auth.login.config";

    private static readonly Dictionary<string, string> Modules = new()
    {
        [MechanismNames.Plain] = "org.apache.kafka.common.security.plain.PlainLoginModule",
        ["SCRAM"] = "org.apache.kafka.common.security.scram.ScramLoginModule",
        [MechanismNames.OAuthBearer] = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
        [MechanismNames.Gssapi] = "com.sun.security.auth.module.Krb5LoginModule",
    };

    /// <summary>The path of the JAAS file, or null.</summary>
    public string? File => JavaProperty(FileProperty);

    /// <summary>Returns the class name of a mechanism's login module.</summary>
    public static string ModuleOf(string mechanism) => Modules[mechanism.Split('-')[0]];

    /// <summary>Returns the options that a mechanism does not know or does not follow.</summary>
    public static IEnumerable<string> UnusedOptions(JaasEntry entry, string mechanism) =>
        entry.Options.Keys.Where(name => !(mechanism switch
        {
            MechanismNames.Gssapi => IsFollowed(entry, name),
            MechanismNames.OAuthBearer => OAuthOption().IsMatch(name),
            MechanismNames.Plain when name.StartsWith("user_", StringComparison.Ordinal) => true,
            _ => name is "username" or "password",
        }));

    /// <summary>Returns the key table of a Kerberos entry, or null if it uses a ticket cache.</summary>
    public static string? KeyTabOf(JaasEntry entry) =>
        IsOn(entry, "useKeyTab") ? entry.Options.GetValueOrDefault("keyTab") : null;

    /// <summary>Returns the value of -Dname=value, or null.</summary>
    public string? JavaProperty(string name) => Property().Matches(javaOptions ?? "")
        .LastOrDefault(match => match.Groups[1].Value == name)?.Groups[2].Value;

    /// <exception cref="NodeConfigException">The entry is missing or invalid.</exception>
    public JaasEntry Find(ListenerConfig config)
    {
        string name = config.MechanismPrefix + Key;
        string context = $"{config.Name.ToLowerInvariant()}.KafkaServer";
        string source = name;
        config.OnRead?.Invoke(name);
        try
        {
            List<JaasEntry>? entries = null;
            if (config.Node.Properties.TryGetValue(name, out string? text))
            {
                entries = ConfigVariables.ContainsVariable(text)
                    ? throw new SecurityConfigException(NodeConfigRules.UnresolvedVariable)
                    : [JaasConfig.Parse(text)];
            }
            else if (File is { } path)
            {
                source = path;
                Dictionary<string, List<JaasEntry>> all = JaasConfig.ParseFile(KeyStores.ReadText(path));
                entries = (all.GetValueOrDefault(context) ?? all.GetValueOrDefault("KafkaServer"))?.ConvertAll(Expand);
            }

            return entries is [_, ..] ? Choose(entries, config.Mechanism!) : throw new NodeConfigException(
                $"Could not find a 'KafkaServer' or '{context}' entry in the JAAS configuration for "
                + $"{config.Mechanism} on listener {config.Name}. Set {name}, or remove the mechanism from "
                + $"{config.Prefix}sasl.enabled.mechanisms.");
        }
        catch (SecurityConfigException error)
        {
            throw new NodeConfigException($"Invalid JAAS configuration in {source}: {error.Message}", error);
        }
    }

    private static bool IsOn(JaasEntry entry, string name) =>
        entry.Options.GetValueOrDefault(name, "true").Equals("true", StringComparison.OrdinalIgnoreCase);

    // A node uses either a key table or a ticket cache, always keeps its key, and never prompts.
    private static bool IsFollowed(JaasEntry entry, string kerberosOption) => kerberosOption switch
    {
        "keyTab" => KeyTabOf(entry) is not null,
        "ticketCache" => KeyTabOf(entry) is null,
        "useKeyTab" => IsOn(entry, kerberosOption) == (KeyTabOf(entry) is not null),
        "useTicketCache" => IsOn(entry, kerberosOption) == (KeyTabOf(entry) is null),
        "storeKey" or "doNotPrompt" => IsOn(entry, kerberosOption),
        _ => kerberosOption is "principal" or "serviceName",
    };

    private static JaasEntry Choose(List<JaasEntry> entries, string mechanism)
    {
        string module = ModuleOf(mechanism);
        if (!entries.TrueForAll(entry => Modules.ContainsValue(entry.Module)))
        {
            throw new SecurityConfigException($"Java login modules cannot be loaded; {mechanism} uses {module}");
        }

        // In Java, PLAIN and SCRAM also work with the module of another mechanism, but PLAIN has no users then.
        return entries.Find(entry => entry.Module == module) ?? mechanism switch
        {
            MechanismNames.OAuthBearer or MechanismNames.Gssapi =>
                throw new SecurityConfigException($"{mechanism} needs the login module {module}"),
            _ => new(module, entries[0].Options.Where(one => one.Key is "username" or "password").ToDictionary()),
        };
    }

    private JaasEntry Expand(JaasEntry entry) => entry with
    {
        Options = entry.Options.ToDictionary(one => one.Key, one => Variable().Replace(one.Value, match =>
            JavaProperty(match.Groups[1].Value)
            ?? throw new SecurityConfigException($"{one.Key} uses a property that KAFKA_OPTS does not define"))),
    };

    [GeneratedRegex(@"^((clientId|clientSecret|scope)$|extension_|unsecured|ssl\.(key|keystore|truststore)\.)")]
    private static partial Regex OAuthOption();

    [GeneratedRegex("""-D([^\s=]+)=+["']?([^\s"']*)""")]
    private static partial Regex Property();

    [GeneratedRegex(@"\$\{([^{}]+)\}")]
    private static partial Regex Variable();
}
