using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Tests.Interop.Answers;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>With TLS, SASL, ACLs and delegation tokens, responses match those of Apache Kafka 4.4.</summary>
public sealed class SecuredResponsesTests(SecuredResponsesTests.SecuredNode node)
    : IClassFixture<SecuredResponsesTests.SecuredNode>
{
    private const string StorePassword = "diff-secret";
    private static readonly string Stores = Repository.PathOf("tests", "Interop", "Answers", "Stores");

    /// <summary>The conversations recorded by record_secure.py.</summary>
    private static readonly IReadOnlyList<KafkaCase> Recorded =
        KafkaCase.ReadAll(Repository.PathOf("tests", "Interop", "Answers", "kafka-4.4.0-secure.gz"));

    private static readonly byte[][] Passwords =
    [
        .. Recorded.SelectMany(recorded => recorded.Events).Where(step => step.Kind == RecordedEvent.Request)
            .SelectMany(step => RequestFrame.TryDecode(step.Frame, out _, out IApiMessage? body, out _, out _)
                && body is AlterUserScramCredentialsRequest change ? change.Upsertions : [])
            .Select(user => user.SaltedPassword.ToArray()).DistinctBy(Convert.ToHexString),
    ];

    [Fact]
    public async Task Recorded_EveryResponse_IsKafkas()
    {
        ConcurrentBag<string> differences = [];
        Identities ids = await ReplayStart.WaitAsync(node.Listener('3'), "admin");

        // The right to be idempotent follows from WRITE on any topic, which other cases give to all users.
        KafkaCase[] alone = [Recorded[0], Recorded.Single(recorded => recorded.Name == "produce-idempotent")];
        foreach (KafkaCase recorded in alone)
        {
            Assert.Null(await ReplayAsync(recorded, ids));
        }

        await Parallel.ForEachAsync(
            Recorded.Except(alone).OrderByDescending(HasShortSessions),
            new ParallelOptions { MaxDegreeOfParallelism = 16 },
            async (recorded, _) =>
            {
                string? difference = await ReplayAsync(recorded, ids);
                for (int i = 0; i < 10 && difference is not null && HasShortSessions(recorded); i++)
                {
                    difference = await ReplayAsync(recorded, ids);
                }

                if (difference is not null)
                {
                    differences.Add(difference);
                }
            });

        Assert.Equal(1 + 134, Recorded.Count);
        Assert.True(differences.IsEmpty, string.Join('\n', differences.Order()));
    }

    // A busy machine can miss the end of a session of four seconds. These cases change nothing, so they can repeat.
    private static bool HasShortSessions(KafkaCase recorded) =>
        recorded.Name.StartsWith("login-again", StringComparison.Ordinal);

    private static X509Certificate2 Load(string store) =>
        X509CertificateLoader.LoadPkcs12FromFile($"{Stores}/{store}.p12", StorePassword);

    private static SslClientAuthenticationOptions? TlsOf(string[] words) => words.Length == 1 ? null : new()
    {
        TargetHost = "localhost",
        AllowTlsResume = false,
        EnabledSslProtocols = Enum.Parse<SslProtocols>($"Tls1{words[1][^1]}"),
        CertificateChainPolicy = CertificateTrust.PolicyOf([Load("ca")]),
        ClientCertificateContext =
            words is [_, _, var store] ? SslStreamCertificateContext.Create(Load(store), null, offline: true) : null,
    };

    private async Task<string?> ReplayAsync(KafkaCase recorded, Identities ids)
    {
        using ReplayConnection admin = await ReplayStart.OpenAsync(node.Listener('3'), "admin");
        byte[] sent = [.. recorded.Events.Where(one => one.Kind == RecordedEvent.Request).SelectMany(one => one.Frame)];
        using CaseReplay replay = new(recorded, node.Listener('3'), ids)
        {
            Open = text => ReplayConnection.OpenAsync(node.Listener(text[0]), TlsOf(text.Split(' '))),
            CatchUp = () => ReplayStart.CatchUpAsync(admin),
            Scram = new ScramReplay(Passwords),
            Prefix = Regex.Match(Encoding.Latin1.GetString(sent), "d[a-z0-9]{10}-").Value,
        };
        return await replay.RunAsync();
    }

    /// <summary>A node with the listeners and users of the recorded one.</summary>
    public sealed class SecuredNode : ThreeNodes
    {
        private const string Modules = "org.apache.kafka.common.security";

        protected override int NodeCount => 1;

        protected override string Configs => $"""
            listeners=PLAINTEXT://{Listener('0')},CONTROLLER://{Listener('1')},SASL://{Listener('3')},\
              SSL://{Listener('4')},BOTH://{Listener('5')},MTLS://{Listener('6')}
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,SASL:SASL_PLAINTEXT,\
              SSL:SSL,BOTH:SASL_SSL,MTLS:SSL
            inter.broker.listener.name=SASL
            sasl.mechanism.inter.broker.protocol=PLAIN
            sasl.mechanism.controller.protocol=PLAIN
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
            listener.name.controller.sasl.enabled.mechanisms=PLAIN
            listener.name.controller.plain.sasl.jaas.config={PlainUsers}
            listener.name.sasl.plain.sasl.jaas.config={PlainUsers}
            listener.name.sasl.scram-sha-256.sasl.jaas.config={Modules}.scram.ScramLoginModule required;
            listener.name.sasl.scram-sha-512.sasl.jaas.config={Modules}.scram.ScramLoginModule required;
            listener.name.both.plain.sasl.jaas.config={PlainUsers}
            listener.name.both.scram-sha-256.sasl.jaas.config={Modules}.scram.ScramLoginModule required;
            listener.name.both.scram-sha-512.sasl.jaas.config={Modules}.scram.ScramLoginModule required;
            listener.name.both.scram-sha-512.connections.max.reauth.ms=4000
            listener.name.mtls.ssl.client.auth=required
            listener.name.mtls.ssl.principal.mapping.rules=RULE:^CN=(.*?),OU=Analytics,.*$/$1/L,DEFAULT
            ssl.keystore.location={Stores}/server.p12
            ssl.keystore.password={StorePassword}
            ssl.truststore.location={Stores}/ca.p12
            ssl.truststore.password={StorePassword}
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin;User:broker
            delegation.token.secret.key=tokens

            """;

        private static string PlainUsers =>
            $"{Modules}.plain.PlainLoginModule required username=broker password=broker-secret" + string.Concat(
                ((string[])["broker", "admin", "alice", "bob", "carol", "dan", "nora", "petra", "wanda"])
                    .Select(user => $" user_{user}={user}-secret")) + ";";

        /// <param name="distance">The distance of the recorded port from the first one.</param>
        public IPEndPoint Listener(char distance) => new(
            IPAddress.Loopback, IPEndPoint.Parse(AddressOf(1)).Port + (distance - '0'));
    }
}
