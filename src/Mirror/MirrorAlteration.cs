using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror;

/// <summary>Changes the addresses, the login or the choices of a mirror, after the checks of a new one. The copies
/// continue where they are.</summary>
internal sealed class MirrorAlteration(KafkaNode node, MirrorLogins logins, MirrorLead lead, TimeProvider time)
{
    private const string AllTopics = ".*";
    private const int MaxNamedTopics = 20;

    private static readonly TimeSpan FirstRoundWait = TimeSpan.FromSeconds(5);

    /// <exception cref="MirrorException">Nothing is changed.</exception>
    /// <exception cref="ArgumentException">The addresses, the login or the pattern are invalid.</exception>
    public async Task<MirrorResult> RunAsync(MirrorDefinition mirror, MirrorCommand command)
    {
        MirrorCommand whole = command with
        {
            Source = command.Source ?? mirror.Servers,
            Login = command.Login ?? StoredLogin(mirror, command.Source),
            Topics = command.Topics == AllTopics ? null : command.Topics ?? mirror.TopicPattern,
            CopiesAcls = command.ChangesAcls ? command.CopiesAcls : mirror.CopiesAcls,
            IsDryRun = true,

            // A command that leaves the topic pattern alone, such as one for a new password, must not fail because a
            // part of the stored pattern matches nothing.
            AcceptsLoss = command.AcceptsLoss || command.Topics is null,
        };
        CheckCopies(mirror, new TopicPattern(whole.Topics));
        byte[] login = MirrorJson.Encode(whole.Login);
        MirrorDefinition altered = mirror with
        {
            Servers = await CheckSourceAsync(mirror, logins.Read(whole.Source, login), command.TimeoutMs),
            TopicPattern = whole.Topics,
            CopiesAcls = whole.CopiesAcls,
            Revision = mirror.Revision + 1,
        };
        MirrorFindings findings = new(node.Image, mirror.Name);
        MirrorResult result = await new MirrorCreation(node, logins, lead, time).RunAsync(mirror.Name, whole);
        if (mirror.CopiesAcls && !altered.CopiesAcls)
        {
            result.Change!.Warnings.Add("The copied ACLs stay, and no longer follow the source");
        }

        if (!command.IsDryRun && result.Error == ErrorCode.None)
        {
            await node.Mirrors().Store.AlterAsync(altered, login);
            await (command.AcceptsLoss ? findings.AcceptAsync(node.Mirrors().Store) : Task.CompletedTask);
            Task round = lead.SyncOf(altered)?.FirstRound ?? Task.CompletedTask;
            await Task.WhenAny(round, Task.Delay(FirstRoundWait, time));
        }

        return result;
    }

    private static MirrorException Refused(string message) => new(ErrorCode.PolicyViolation, message);

    /// <summary>Returns the addresses in their stored form.</summary>
    private static async Task<string> CheckSourceAsync(MirrorDefinition mirror, SourceOptions options, int timeoutMs)
    {
        await using SourceReader source = new(options, TimeSpan.FromMilliseconds(timeoutMs));
        ClusterIdentity found = ClusterIdentity.Of(await source.DescribeRightsAsync(default));
        return !found.DiffersFrom(ClusterIdentity.SourceOf(mirror))
            ? source.Servers
            : throw Refused($"{source.Servers} leads to the cluster {found}, and mirror '{mirror.Name}' copies the "
                + $"cluster {ClusterIdentity.SourceOf(mirror)}. Another cluster needs another mirror");
    }

    // Returns the stored login, unless the command names a new server. Otherwise a user could learn the password, by
    // letting the brokers send it to a server of that user.
    private SourceLogin StoredLogin(MirrorDefinition mirror, string? servers)
    {
        SourceLogin login = MirrorJson.Decode(node.Image.Mirrors.LoginOf(mirror.Name), MirrorJson.Default.SourceLogin);
        bool hasNewServer = servers?.Split(',', StringSplitOptions.TrimEntries)
            .Except(mirror.Servers.Split(',', StringSplitOptions.TrimEntries)).Any() == true;
        return hasNewServer && login.Properties.Count > 0
            ? throw Refused(
                "The stored credentials are never sent to a new address. Give them again, with --source-config")
            : login;
    }

    private void CheckCopies(MirrorDefinition mirror, TopicPattern pattern)
    {
        if (new MirrorNotes(node.Image.Mirrors, mirror.Name).HasEnded)
        {
            throw Refused($"Mirror '{mirror.Name}' has ended with its promotion or failover. Create a new one");
        }

        string[] dropped =
        [
            .. new MirroredTopics(node.Image, mirror.Name).Own
                .Where(topic => topic.State.IsFollowing && !pattern.Matches(topic.Name))
                .Select(topic => topic.Name).Order(StringComparer.Ordinal),
        ];
        if (dropped.Length > 0)
        {
            throw Refused($"'{pattern.Text}' leaves out {Amounts.Of(dropped.Length, "topic")} that the mirror is "
                + $"copying: {string.Join(", ", dropped.Take(MaxNamedTopics))}. Add them, or first end their copy with "
                + $"'kraftsharp mirror failover {mirror.Name} --topics REGEX'");
        }
    }
}
