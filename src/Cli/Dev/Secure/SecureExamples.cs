using KRaftSharp.Cli.Input;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Dev;

/// <summary>Creates the users, the ACLs and the topics of a secure cluster. Each step runs once for a cluster, so that
/// a restart keeps later changes.</summary>
internal sealed class SecureExamples(ClusterFolder folder, TimeSpan timeout, CancellationToken cancellation)
{
    private const string Demo = "demo";
    private const string Schemas = "_schemas";
    private const string Alice = $"User:{ClusterSecrets.Alice}";

    private static readonly string[] Users = [ClusterSecrets.Admin, ClusterSecrets.Alice];

    private static readonly AclResourceType[] DemoResources =
        [AclResourceType.Topic, AclResourceType.Group, AclResourceType.TransactionalId];

    private readonly ClusterSecrets _secrets = new(folder);

    public async Task AddAsync()
    {
        if (File.ReadAllText(folder.Secure.Path).Length == 0)
        {
            Array.ForEach(Users, _secrets.WriteClientFiles);
            await AddUsersAndTopicsAsync();
            await File.WriteAllTextAsync(folder.Secure.Path, "complete\n", CancellationToken.None);
        }

        // The ACLs for the schema registry have a marker file of their own. A cluster of an earlier release is marked
        // as complete above, but still lacks these ACLs.
        Marker registry = new(_secrets.PathOf(".registry"));
        if (!registry.IsSet)
        {
            await using KafkaAdmin admin = Connect();
            (await admin.Acls.CreateAsync(
                [
                    new(AclResourceType.Topic, Schemas, Alice, AclOperation.Read),
                    new(AclResourceType.Topic, Schemas, Alice, AclOperation.Write),
                ],
                cancellation)).ThrowIfAnyFailed();
            registry.Set(true);
        }
    }

    private async Task AddUsersAndTopicsAsync()
    {
        await using KafkaAdmin admin = Connect();
        foreach (ScramMechanism mechanism in Enum.GetValues<ScramMechanism>())
        {
            // One request may change only one credential of a user.
            (await admin.Users.AlterAsync(
                [.. Users.Select(user => ScramChange.Set(user, mechanism, _secrets.PasswordOf(user)))], cancellation))
                .ThrowIfAnyFailed();
        }

        (await admin.Acls.CreateAsync(
            DemoResources.Select(type =>
                new AclBinding(type, Demo, Alice, AclOperation.All) { PatternType = AclPatternType.Prefixed }),
            cancellation)).ThrowIfAnyFailed();
        (await admin.Topics.CreateAsync([new NewTopic(Demo), new NewTopic("secret")], cancellation: cancellation))
            .Where(topic => topic.Value.Error != ErrorCode.TopicAlreadyExists).ToDictionary().ThrowIfAnyFailed();
    }

    private KafkaAdmin Connect() => KafkaAdmin.Create(
        AdminOptions.FromProperties(PropertyFile.Parse(TextFile.Read(_secrets.PathOf("admin.conf")))) with
        {
            ApiTimeout = timeout,
            BootstrapTimeout = timeout,
        });
}
