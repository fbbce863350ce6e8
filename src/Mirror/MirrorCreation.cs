using KRaftSharp.Broker.Node;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Mirror;

/// <summary>Tries the login and the rights of a new mirror, makes its plan, and stores it.</summary>
internal sealed class MirrorCreation(KafkaNode node, MirrorLogins logins, MirrorLead lead, TimeProvider time)
{
    private const int MaxTextLength = 8000;

    private static readonly TimeSpan FirstRoundWait = TimeSpan.FromSeconds(5);

    /// <exception cref="MirrorException">Nothing is stored.</exception>
    /// <exception cref="ArgumentException">The addresses, the login or the pattern are invalid.</exception>
    public async Task<MirrorResult> RunAsync(string name, MirrorCommand command)
    {
        byte[] login = MirrorJson.Encode(command.Login ?? new SourceLogin([], []));
        Check(name, command, login);
        TopicPattern pattern = new(command.Topics);
        await using SourceReader source =
            new(logins.Read(command.Source ?? "", login), TimeSpan.FromMilliseconds(command.TimeoutMs));
        MetadataResponse found = await source.DescribeRightsAsync(default);
        RequireOtherCluster(found);
        await CheckClusterRightAsync(source, command.CopiesAcls);
        (List<string> topics, List<PlanItem> forbidden) = CheckTopics(found, pattern);
        MirrorDefinition mirror = new(name, node.Environment.Random.NextUuid(), source.Servers, found.ClusterId ?? "")
        {
            TopicPattern = command.Topics,
            CopiesAcls = command.CopiesAcls,
            SourceFoundedMs = ClusterIdentity.Of(found).FoundedMs,
        };
        (Original original, Destination here) =
            await new MirrorSurvey(SyncRound.Of(node, mirror, source, default)).ReadAsync(isNew: true);
        original = original with
        {
            Topics = [.. original.Topics.ExceptBy(forbidden.Select(item => item.Name), topic => topic.Name)],
        };
        List<string> warnings = topics.Count > 0
            ? []
            : ["The source shows no matching topic yet. It hides those on which the user lacks READ"];
        if (here.MaxReplicas > 1 && original.Topics.Any(topic => here.ReplicasOf(topic) == 1))
        {
            warnings.Add("A topic with one replica gets only one replica here too, because "
                + "default.replication.factor is 1");
        }

        CopyPlan plan = Plan();
        if (!command.IsDryRun)
        {
            await node.Mirrors().Store.CreateAsync(mirror, login);

            // The mirror exists now, and its rounds store the plan again.
            await MirrorGaps.StoreAsync(plan, node, name).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await Task.WhenAny(lead.SyncOf(mirror)?.FirstRound ?? Task.CompletedTask, Task.Delay(FirstRoundWait, time));
            warnings.AddRange(new MirrorNotes(node.Image.Mirrors, name).Of(MirrorNotes.Warning).Values);
            plan = Plan();
        }

        // A mirror may be created before its topics. Its promotion refuses a part that still matches nothing.
        bool isRefused = command is { Action: MirrorAction.Alter, AcceptsLoss: false }
            && plan.Items.Any(item => item.Kind == PlanKinds.Pattern);
        MirrorResult result = isRefused ? new(ErrorCode.PolicyViolation, MirrorGaps.UnmatchedChoice) : new();
        return result with
        {
            Change = new(name, topics, [], [.. warnings, .. PlanText.Lines(plan.Named)], [.. plan.Items]),
        };

        CopyPlan Plan() => CopyPlan.Of(
            original with { Gaps = [.. forbidden, .. MirrorGaps.Of(node.Image, name, pattern.Matches)] }, here);
    }

    private static MirrorException Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    // Without DESCRIBE on the cluster, the source lists only some of its groups, and does not say so.
    private static async Task CheckClusterRightAsync(SourceReader source, bool copiesAcls)
    {
        try
        {
            await source.AclsAsync(new AclFilter { ResourceType = AclResourceType.Cluster }, default);
        }
        catch (MirrorException error) when (error.Error == ErrorCode.ClusterAuthorizationFailed)
        {
            throw Invalid("The user is not authorized: it lacks DESCRIBE on the source's cluster "
                + "(CLUSTER_AUTHORIZATION_FAILED). A mirror also needs READ and DESCRIBE_CONFIGS on the topics, and "
                + "DESCRIBE on the groups");
        }
        catch (MirrorException) when (!copiesAcls)
        {
            // The source has no authorizer, or one of another kind.
        }
    }

    private static (List<string> Topics, List<PlanItem> Forbidden) CheckTopics(
        MetadataResponse source, TopicPattern pattern)
    {
        var topics = source.Topics.FindAll(topic => topic.Name is not null && pattern.Matches(topic.Name));
        List<(string Topic, string Cause)> forbidden =
        [
            .. from topic in topics
               let right = SourceReader.FindMissingRight(topic)
               where right is not null
               select (topic.Name!, $"The user is not authorized: it lacks {right} on the source's topic {topic.Name} "
                   + "(TOPIC_AUTHORIZATION_FAILED)"),
        ];
        if (topics.Count > 0 && forbidden.Count == topics.Count)
        {
            throw Invalid(forbidden[0].Cause + (topics.Count > 1 ? ", and no other topic can be copied" : ""));
        }

        return ([.. topics.Select(topic => topic.Name!).Order(StringComparer.Ordinal)],
            forbidden.ConvertAll(one => MirrorGaps.NoCopy(one.Topic, one.Cause)));
    }

    private void RequireOtherCluster(MetadataResponse source)
    {
        ClusterIdentity own = ClusterIdentity.Of(node.ClusterId, node.Quorum.History);
        ClusterIdentity theirs = ClusterIdentity.Of(source);

        // Without the time of both bootstraps, as with Apache Kafka, only the random topic ids tell two clusters apart.
        bool lacksTime = own.FoundedMs is null || theirs.FoundedMs is null;
        bool hasOtherTopics = source.Topics.Count > 0
            && !source.Topics.Exists(topic => node.Image.Topics.ById.ContainsKey(topic.TopicId));
        if (!own.DiffersFrom(theirs) && !(lacksTime && hasOtherTopics))
        {
            throw Invalid($"The source is this cluster, or a clone of its disks: both have the cluster id {own}. "
                + "Check -b, which names the cluster that gets the copy"
                + (lacksTime && source.Topics is [] ? ". If they are two clusters, create a topic in the source" : ""));
        }
    }

    private void Check(string name, MirrorCommand command, byte[] login)
    {
        if (!TopicNames.IsValid(name))
        {
            throw Invalid("The name of a mirror has 1 to 249 ASCII letters, digits, '.', '_' and '-'");
        }

        if (command.Action == MirrorAction.Create && node.Image.Mirrors.Definitions.ContainsKey(name))
        {
            throw new MirrorException(ErrorCode.DuplicateResource, $"Mirror '{name}' exists already");
        }

        if (command.Source?.Length > MaxTextLength || command.Topics?.Length > MaxTextLength)
        {
            throw Invalid($"The addresses and the regular expression may have {MaxTextLength} characters each");
        }

        if (login.Length > SourceLogin.MaxBytes)
        {
            throw Invalid(
                $"The credentials and their files need {login.Length} bytes; the limit is {SourceLogin.MaxBytes}");
        }

        if (command.CopiesAcls && !node.Authorizer.IsEnabled)
        {
            throw Invalid("This cluster has no authorizer, so it cannot take ACLs. Set authorizer.class.name");
        }
    }
}
