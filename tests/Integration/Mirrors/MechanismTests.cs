using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Security;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>The ways to log in to a source. <see cref="KerberosListenerTests"/> has GSSAPI.</summary>
[Trait("Category", "Slow")]
public sealed class MechanismTests
{
    private const string Modules = SecureNode.Modules;

    [Fact]
    public async Task Create_WithEachMechanism_NeedsItsFilesOnlyOnce()
    {
        await using SecureNode source = await SecureNode.StartAsync($"""
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
            listener.name.sasl_ssl.oauthbearer.sasl.jaas.config={Modules}oauthbearer.OAuthBearerLoginModule required \
              unsecuredLoginStringClaim_sub=admin;
            listener.name.ssl.ssl.client.auth=required
            allow.everyone.if.no.acl.found=true
            """);
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync();
        using MirrorTool tool = new(ours);
        string trust = $"ssl.truststore.location={tool.PathOf("trust.jks")}\nssl.truststore.password=changeit\n";
        string sasl = trust + "security.protocol=SASL_SSL\nsasl.mechanism=";
        Dictionary<string, string> logins = new()
        {
            ["plain"] = sasl + "PLAIN\nsasl.username=alice\nsasl.password=pw",
            ["scram"] = sasl + $"SCRAM-SHA-512\nsasl.jaas.config={Modules}scram.ScramLoginModule required "
                + "username=sam password=pw;",
            ["oauth"] = sasl + "OAUTHBEARER\nsasl.jaas.config=M required unsecuredLoginStringClaim_sub=olga;",
            ["mtls"] = trust + $"security.protocol=SSL\nssl.keystore.location={tool.PathOf("server.p12")}\n"
                + "ssl.keystore.password=changeit",
        };
        string[] stores = ["trust.jks", "server.p12"];
        Array.ForEach(stores, store => File.Copy(Path.Combine(SecureNode.Stores, store), tool.PathOf(store)));
        var own = PropertyFile.Parse($"{logins["plain"]}\nbootstrap.servers={AddressOf("plain")}");
        await using KafkaAdmin admin = KafkaAdmin.Create(AdminOptions.FromProperties(own));
        await using KafkaProducer producer = KafkaProducer.Create(ProducerOptions.FromProperties(own));
        (await admin.Topics.CreateAsync(logins.Keys.Select(name => new NewTopic(name)))).ThrowIfAnyFailed();

        await Task.WhenAll(logins.Select(one => tool.DoAsync(
            $"create {one.Key} --source {AddressOf(one.Key)} --source-config {tool.Write(one.Value)} "
            + $"--topics {one.Key}")));
        Array.ForEach(stores, store => File.Delete(tool.PathOf(store)));
        await ours.Nodes[0].StopAsync();
        await ours.Nodes[0].StartAsync();

        foreach (string name in logins.Keys)
        {
            await producer.SendAsync(new ProducerRecord { Topic = name, Value = "v"u8.ToArray() });
            await tool.HasAsync(name, name, 1);
        }

        await tool.RefusesAsync(
            $"create gone --source {AddressOf("plain")} --source-config {tool.Write(logins["plain"])}", "trust.jks");

        string AddressOf(string login) => $"127.0.0.1:{source.Server.Ports[login == "mtls" ? "SSL" : "SASL_SSL"]}";
    }
}
