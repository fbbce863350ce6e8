using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Testing.Nodes;

namespace KRaftSharp.Testing;

/// <summary>The users, ACLs and certificate authority of a secure test cluster.</summary>
public sealed class TestSecurity
{
    private readonly KafkaTestCluster _cluster;
    private readonly ClusterSecrets _secrets;

    internal TestSecurity(KafkaTestCluster cluster, ClusterSecrets secrets) =>
        (_cluster, _secrets) = (cluster, secrets);

    /// <summary>The login of the super user <c>admin</c>. The cluster's clients use it by default.</summary>
    public SaslOptions Admin => _secrets.Admin;

    /// <summary>The certificate that clients must trust, in PEM.</summary>
    public string CaCertificatePem => _secrets.Authority.CertificatePem;

    /// <summary>Returns the properties for Confluent.Kafka or <c>FromProperties</c>, in librdkafka's names.</summary>
    /// <param name="user">The login. Default: <see cref="Admin"/>.</param>
    public Dictionary<string, string> ClientProperties(SaslOptions? user = null) => new()
    {
        ["bootstrap.servers"] = _cluster.BootstrapServers,
        ["security.protocol"] = "sasl_ssl",
        ["sasl.mechanism"] = SaslClients.NameOf((user ?? Admin).Mechanism),
        ["sasl.username"] = (user ?? Admin).UserName,
        ["sasl.password"] = (user ?? Admin).Password,
        ["ssl.ca.pem"] = CaCertificatePem,
    };

    /// <summary>Creates a SCRAM-SHA-512 user without rights, or gives an existing one a new password. Waits until every
    /// running node accepts the login.</summary>
    public async Task<SaslOptions> CreateUserAsync(string name)
    {
        SaslOptions user = ClusterSecrets.NewUser(name);
        ScramChange change = ScramChange.Set(name, ScramMechanism.Sha512, user.Password);
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        (await admin.Users.AlterAsync([change])).ThrowIfAnyFailed();
        await WaitAsync(image => image.Scram.Credentials.TryGetValue(((sbyte)change.Mechanism, name), out var stored)
            && stored.Salt.SequenceEqual(change.Secret!.Salt.ToArray()));
        return user;
    }

    /// <summary>Creates ACLs and waits until every running node applies them.</summary>
    public async Task CreateAclsAsync(params AclBinding[] acls)
    {
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        (await admin.Acls.CreateAsync(acls)).ThrowIfAnyFailed();
        long end = _cluster.Nodes.Max(node => node.Node?.Quorum.HighWatermark ?? 0);
        await WaitAsync(image => image.Provenance.EndOffset >= end);
    }

    private Task WaitAsync(Func<MetadataImage, bool> isDone) => Wait.UntilAsync(() => _cluster.Nodes.All(node =>
        node.Node is not { } running
        || (isDone(running.Image) && running.Authorizer.AclCount == running.Image.Acls.Entries.Count)));
}
