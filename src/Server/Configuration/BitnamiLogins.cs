using System.Security.Cryptography;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Configuration;

/// <summary>Makes JAAS entries and the first SCRAM users from the variables of the bitnami/kafka image.</summary>
/// <remarks>That image gives every user the password "bitnami" by default. Here no user has a public password.
/// </remarks>
internal sealed class BitnamiLogins(GivenKeys given, BitnamiVariables variables, IConfigSources sources)
{
    private const string Enabled = "sasl.enabled.mechanisms";
    private const string DefaultMechanisms = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512";
    private const string Plain = "PLAIN";

    private readonly Dictionary<string, string> _clients = ReadClients(variables);

    /// <summary>The users that a new cluster starts with.</summary>
    public Dictionary<(ScramAlgorithm Algorithm, string Name), string> ScramUsers { get; } = [];

    /// <summary>Adds the keys that are missing.</summary>
    /// <exception cref="NodeConfigException">A login is incomplete, or users are given for an open node.</exception>
    public void AddKeys(List<string> warnings)
    {
        string[] listeners = [.. given.Used.Where(given.UsesSasl)];
        string[] ofClients = [.. listeners.Except(given.ControllerNames)];
        bool hasFile = new JaasEntries(sources.Variable("KAFKA_OPTS")).File is { } file && sources.IsFile(file);
        CheckClients(ofClients.Length > 0, hasFile || given.HasAnywhere(JaasEntries.Key), warnings);

        // Only a controller writes the first SCRAM users into a new cluster. So collect them also on a node that has no
        // listener for clients.
        AddScramUsers(ofClients);
        if (ofClients.Length > 0)
        {
            given.Properties.TryAdd(Enabled, DefaultMechanisms);
        }

        foreach (string listener in listeners)
        {
            bool isController = given.ControllerNames.Contains(listener);
            foreach (string mechanism in isController ? ControllerMechanism(listener) : MechanismsOf(listener))
            {
                string key = $"{GivenKeys.PrefixOf(listener)}{mechanism.ToLowerInvariant()}.{JaasEntries.Key}";
                if (!hasFile && !given.Properties.ContainsKey(key) && HasPasswords(mechanism))
                {
                    given.Properties[key] = isController ? ControllerEntry(mechanism) : Entry(listener, mechanism);
                }
            }
        }
    }

    private static bool HasPasswords(string mechanism) =>
        mechanism == Plain || ScramAlgorithm.Find(mechanism) is not null;

    private static Dictionary<string, string> ReadClients(BitnamiVariables variables)
    {
        string[] passwords = variables.List(BitnamiVariables.ClientPasswords);
        string[] users = variables.List(BitnamiVariables.ClientUsers);
        users = users.Length == 0 && passwords.Length > 0 ? ["user"] : users;
        if (users.Length != passwords.Length || users.Distinct().Count() != users.Length)
        {
            throw new NodeConfigException("KAFKA_CLIENT_PASSWORDS needs one password for each user in "
                + "KAFKA_CLIENT_USERS, and each user must appear once. Commas, semicolons and blanks separate them.");
        }

        return users.Zip(passwords).ToDictionary(pair => pair.First, pair => pair.Second);
    }

    private static string Format(string mechanism, Login? own, IEnumerable<KeyValuePair<string, string>> users)
    {
        List<string> parts = [JaasEntries.ModuleOf(mechanism), "required"];
        if (own is not null)
        {
            parts.Add($"username={Quote(own.Name)} password={Quote(own.Password)}");
        }

        if (mechanism == Plain)
        {
            parts.AddRange(users.Select(user => $"{Quote("user_" + user.Key)}={Quote(user.Value)}"));
        }

        return string.Join(' ', parts) + ";";
    }

    // An octal escape for $ keeps a password from looking like the variable of a config provider.
    private static string Quote(string text) => '"' + text.Replace(@"\", @"\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal).Replace("$", @"\044", StringComparison.Ordinal) + '"';

    private void CheckClients(bool hasListener, bool hasOwnEntries, List<string> warnings)
    {
        if (_clients.Count > 0 && !hasListener && given.IsBroker)
        {
            const string Unused = "KAFKA_CLIENT_USERS is set, but no listener for clients uses SASL";
            warnings.Add(given.HasSecuredListener
                ? $"{Unused}."
                : throw new NodeConfigException($"{Unused}, so the node would be open. Map a listener to "
                    + "SASL_PLAINTEXT or SASL_SSL in KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP, or remove the users."));
        }

        bool usesPasswords = given.Opened.Except(given.ControllerNames).Where(given.UsesSasl)
            .SelectMany(MechanismsOf).Any(HasPasswords);
        if (_clients.Count == 0 && usesPasswords && !hasOwnEntries)
        {
            const string Missing = "No user for clients is given, and the public default of bitnami/kafka is not "
                + "used. Set KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS, or a sasl.jaas.config setting.";
            warnings.Add(
                variables["inter.broker.password"] is null ? throw new NodeConfigException(Missing) : Missing);
        }
    }

    private void AddScramUsers(string[] listeners)
    {
        IEnumerable<string> mechanisms =
            given.IsBroker ? listeners.SelectMany(MechanismsOf) : MechanismsOf(given.InterBrokerName);
        foreach (ScramAlgorithm algorithm in ScramAlgorithm.All.Where(one => mechanisms.Contains(one.Name)))
        {
            foreach ((string name, string password) in _clients)
            {
                ScramUsers[(algorithm, name)] = password;
            }
        }

        if (variables["inter.broker.password"] is not null && given["sasl.mechanism.inter.broker.protocol"] is { } own)
        {
            _ = BrokerLogin(own);
        }
    }

    private IReadOnlyList<string> MechanismsOf(string listener) => ConfigValue.ParseList(
        given[GivenKeys.PrefixOf(listener) + Enabled] ?? given[Enabled] ?? DefaultMechanisms);

    private IReadOnlyList<string> ControllerMechanism(string listener)
    {
        string mechanism = given["sasl.mechanism.controller.protocol"] ?? throw new NodeConfigException(
            $"Listener {listener} uses SASL. Set KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL, for example to PLAIN.");
        if (given.Opened.Contains(listener))
        {
            given.Properties.TryAdd(GivenKeys.PrefixOf(listener) + Enabled, mechanism);
        }

        return [mechanism];
    }

    private string ControllerEntry(string mechanism)
    {
        Login login = NodeLogin("controller", "controller_user", mechanism);
        return Format(mechanism, login, [new(login.Name, login.Password)]);
    }

    private string Entry(string listener, string mechanism)
    {
        Dictionary<string, string> users = new(_clients);
        Login? own = null;
        if (listener == given.InterBrokerName && mechanism == given["sasl.mechanism.inter.broker.protocol"])
        {
            own = BrokerLogin(mechanism);
            users[own.Name] = own.Password;
        }

        return Format(mechanism, own, users);
    }

    private Login BrokerLogin(string mechanism) => NodeLogin("inter.broker", "user", mechanism);

    /// <summary>Returns the credentials with which this node logs in to other nodes. For a SCRAM mechanism, it also
    /// adds them to the first SCRAM users.</summary>
    private Login NodeLogin(string role, string defaultName, string mechanism)
    {
        string name = variables[$"{role}.user"] ?? defaultName;
        string? password = variables[$"{role}.password"] ?? _clients.GetValueOrDefault(name);
        if (password is null && mechanism == Plain && given.IsBroker && given.IsController
            && given.List(GivenKeys.Voters).Count == 1)
        {
            password = RandomNumberGenerator.GetHexString(32); // The node logs in only to itself.
        }

        Login login = new(name, password ?? throw new NodeConfigException(
            $"{BitnamiVariables.NameOf($"{role}.password")} is not set, and the public default of bitnami/kafka is "
            + "not used. Set it to the same value on all nodes, or set the listener's sasl.jaas.config setting."));
        if (ScramAlgorithm.Find(mechanism) is { } algorithm)
        {
            ScramUsers[(algorithm, name)] = login.Password;
        }

        return login;
    }

    private sealed record Login(string Name, string Password);
}
