using System.CommandLine;
using System.Text;
using System.Text.Unicode;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Cli.Security;

/// <summary><c>users</c>: SCRAM credentials.</summary>
internal static class UsersCommand
{
    private const string PasswordVariable = "KRAFTSHARP_PASSWORD";

    public static Command Create(ClusterOptions options)
    {
        Command users = new("users", "Manage SCRAM credentials, and remove users")
        {
            List(options), Set(options), Delete(options), RemoveUserCommand.Create(options),
        };
        return options.AddTo(users);
    }

    private static Command List(ClusterOptions options)
    {
        Argument<string[]> names = ListArgument.Optional("user", "User names (default: all users)");
        Command list = new("list", "List users with their mechanisms") { names };
        return list.Run(options, async (context, admin, cancellation) =>
        {
            Report report = new("user", "mechanism", "iterations") { Empty = "no user has a SCRAM credential" };
            foreach ((string user, Outcome<IReadOnlyList<ScramCredential>> result) in
                (await admin.Users.DescribeAsync(
                    context.Value(names) is { Length: > 0 } wanted ? wanted : null, cancellation)).OrderBy(
                    pair => pair.Key, StringComparer.Ordinal))
            {
                if (result.Error == ErrorCode.ResourceNotFound)
                {
                    throw new ToolException(
                        $"user '{user}' has no SCRAM credential", $"run 'kraftsharp users set {user}'",
                        result.Error);
                }

                foreach (ScramCredential credential in result.Value)
                {
                    report.Add(user, credential.Mechanism.Name(), credential.Iterations);
                }
            }

            context.Screen.Show(report);
        });
    }

    private static Command Set(ClusterOptions options)
    {
        Argument<string> name = new("user") { Description = "User name" };
        Option<string[]> mechanisms = MechanismOption();
        Option<int> iterations = new("--iterations")
        {
            Description = "SCRAM iteration count, 4096 to 16384",
            DefaultValueFactory = _ => ScramAlgorithm.MinIterations,
        };
        Command set = new(
            "set", $"Set a user's password: from {PasswordVariable}, or the first line of the standard input")
        {
            name, mechanisms, iterations,
        };
        return set.Run(options, async (context, cancellation) =>
        {
            string user = context.Required(name);
            string password = await PasswordAsync(context, cancellation);
            ScramMechanism[] wanted = Mechanisms(context.Value(mechanisms));
            await using KafkaAdmin admin = context.Admin();
            var known = (await admin.Users.DescribeAsync([user], cancellation))[user];

            // Without --mechanism, also change the password of each mechanism that the user already has, so that the
            // old password does not stay valid there.
            if (context.Value(mechanisms) is not { Length: > 0 } && known.IsOk)
            {
                wanted = [.. known.Value.Select(credential => credential.Mechanism).Union(wanted)];
            }

            NodeFacts node = await new ChangeFacts(context, admin, cancellation).NodeAsync();
            Confirmation.Tell(
                context, [.. known.IsOk ? [] : UserEffects.OfCreation(user), .. UserEffects.OfChange(user, node)]);
            int code = await AlterAsync(
                context, admin, user,
                wanted.Select(one => ScramChange.Set(user, one, password, context.Value(iterations))),
                $"user {user} has a password for {string.Join(", ", wanted.Select(ScramNames.Name))}", cancellation);
            if (code == 0 && await LacksSaslAsync(admin, cancellation))
            {
                context.Warn(
                    "warning: the password is stored but has no effect on clients: no listener of the brokers uses "
                    + "SASL, so no client is asked for it");
            }
            else if (code == 0 && context.Screen.IsForPerson)
            {
                context.Warn($"a client logs in with sasl.mechanism={wanted[0].Name()}; PLAIN does not know this "
                    + "password");
            }

            return code;
        });
    }

    /// <summary>Returns false if a broker has a SASL listener or does not disclose its listeners.</summary>
    private static async Task<bool> LacksSaslAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        const string Listeners = "listeners";
        const string Protocols = "listener.security.protocol.map";
        try
        {
            ClusterDescription cluster = await admin.Cluster.DescribeAsync(includeFenced: false, cancellation);
            return (await admin.Configs.DescribeAsync(
                cluster.Brokers.Select(broker => ConfigResource.Broker(broker.Id)),
                new ConfigDetail { Keys = [Listeners, Protocols] }, cancellation)).Values.All(broker =>
                    broker.Value.FirstOrDefault(entry => entry.Name == Listeners)?.Value is { } listeners
                    && !UsesSasl(listeners, broker.Value.FirstOrDefault(entry => entry.Name == Protocols)?.Value));
        }
        catch (KafkaException)
        {
            return false;
        }
    }

    internal static bool UsesSasl(string listeners, string? protocolMap)
    {
        static IEnumerable<string[]> Split(string list) =>
            list.ToUpperInvariant().Split(',').Select(item => item.Split(':', StringSplitOptions.TrimEntries));
        return Split(listeners).Any(listener =>
            (Split(protocolMap ?? "").FirstOrDefault(pair => pair[0] == listener[0])?[^1] ?? listener[0])
            .StartsWith("SASL_", StringComparison.Ordinal));
    }

    private static Command Delete(ClusterOptions options)
    {
        Argument<string> name = new("user") { Description = "User name" };
        Option<string[]> mechanisms = MechanismOption();
        Confirmation confirmation = new();
        Command delete = new("delete", "Delete a user's credentials. Its logins and tokens end with the last one")
        {
            name, mechanisms, confirmation.Yes,
        };
        return delete.Run(options, async (context, cancellation) =>
        {
            string user = context.Required(name);
            await using KafkaAdmin admin = context.Admin();
            var stored = (await admin.Users.DescribeAsync([user], cancellation))[user];
            if (stored.Error == ErrorCode.ResourceNotFound)
            {
                throw new ToolException(
                    $"user '{user}' has no SCRAM credential",
                    Hints.Suggest(user, (await admin.Users.DescribeAsync(null, cancellation)).Keys)
                    ?? "'kraftsharp users list' shows the users",
                    stored.Error);
            }

            ScramMechanism[] all = [.. stored.Value.Select(credential => credential.Mechanism)];
            ScramMechanism[] wanted = context.Value(mechanisms) is { Length: > 0 } given ? Mechanisms(given) : all;
            NodeFacts node = await new ChangeFacts(context, admin, cancellation).NodeAsync();
            await confirmation.ReviewAsync(
                context, UserEffects.OfDeletion(user, keepsOne: all.Except(wanted).Any(), node), isDryRun: false,
                cancellation);
            return await AlterAsync(
                context, admin, user, wanted.Select(one => ScramChange.Delete(user, one)),
                $"user {user} has no password for {string.Join(", ", wanted.Select(ScramNames.Name))}", cancellation);
        });
    }

    private static async Task<int> AlterAsync(
        ToolContext context, KafkaAdmin admin, string user, IEnumerable<ScramChange> changes, string sentence,
        CancellationToken cancellation)
    {
        ScramChange[] all = [.. changes];
        // One request may change only one credential of a user.
        Outcome result = (await admin.Users.AlterAsync([all[0]], cancellation))[user];
        for (int i = 1; i < all.Length && result.Error == ErrorCode.None; i++)
        {
            result = (await admin.Users.AlterAsync([all[i]], cancellation))[user];
        }

        ChangeReport log = new();
        log.Add(
            result, sentence, ("user", user),
            ("mechanisms", (string[])[.. all.Select(change => change.Mechanism.Name())]));
        return context.Finish(log);
    }

    private static async Task<string> PasswordAsync(ToolContext context, CancellationToken cancellation)
    {
        if (Environment.GetEnvironmentVariable(PasswordVariable) is { Length: > 0 } known)
        {
            return known;
        }

        if (context.Configuration.IsInputTerminal)
        {
            await context.Configuration.Error.WriteAsync("password (it is not shown): ", CancellationToken.None);
            string typed = SecretLine.Read(context.Configuration.ReadKey);
            await context.Configuration.Error.WriteLineAsync(CancellationToken.None);
            return typed.Length > 0 ? typed : throw new ArgumentException("no password was given");
        }

        LineReader input = new(context.Configuration.InputStream, 64 * 1024, "the first line must be the password");
        return await input.ReadAsync(cancellation) switch
        {
            null or { IsEmpty: true } =>
                throw new ArgumentException($"no password: set {PasswordVariable} or write it to standard input"),
            { } line when Utf8.IsValid(line.Span) => Encoding.UTF8.GetString(line.Span),
            _ => throw new ArgumentException("the password is not valid UTF-8; save the input as UTF-8"),
        };
    }

    private static Option<string[]> MechanismOption()
    {
        Option<string[]> option = new("--mechanism", "-m")
        {
            Description = "SCRAM-SHA-256 or SCRAM-SHA-512; repeatable",
        };
        option.AcceptOnlyFromAmong([.. ScramAlgorithm.All.Select(one => one.Name)]);
        return option;
    }

    private static ScramMechanism[] Mechanisms(string[]? names) =>
        names is { Length: > 0 } ? [.. names.Distinct().Select(ScramNames.Parse)] : [ScramMechanism.Sha512];
}
