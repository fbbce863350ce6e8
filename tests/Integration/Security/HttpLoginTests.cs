using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Integration.Security;

public sealed class HttpLoginTests
{
    [Fact]
    public async Task Login_AtAdminEndpointAndRegistry_NeedsWhatAClientListenerNeeds()
    {
        Require.Keys();
        (LocalAuthority users, LocalAuthority devices) = (LocalAuthority.Create(), LocalAuthority.Create());
        string folder = Directory.CreateTempSubdirectory().FullName;
        await File.WriteAllTextAsync($"{folder}/users", users.CertificatePem);
        await File.WriteAllTextAsync($"{folder}/devices", devices.CertificatePem);
        int port = TestServer.FreePort();
        await using SecureNode node = await SecureNode.StartAsync($"""
            listeners=SASL_SSL://127.0.0.1:0,SSL://127.0.0.1:0,NODES://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}
            listener.security.protocol.map=CONTROLLER:SASL_SSL,SASL_SSL:SASL_SSL,SSL:SSL,NODES:PLAINTEXT
            inter.broker.listener.name=NODES
            listener.name.ssl.ssl.client.auth=required
            listener.name.ssl.ssl.truststore.location={folder}/users
            listener.name.sasl_ssl.ssl.client.auth=required
            listener.name.sasl_ssl.ssl.truststore.location={folder}/devices
            super.users=User:admin;User:CN=root;User:ANONYMOUS
            kraftsharp.admin.listeners=https://127.0.0.1:0
            schema.registry.listeners=https://127.0.0.1:{TestServer.FreePort()}
            """, controllerPorts: [port]);

        await ExpectAsync(HttpStatusCode.OK, null, users);
        await ExpectAsync(HttpStatusCode.Forbidden, null, users, "carol");
        await ExpectAsync(HttpStatusCode.Unauthorized, null, devices);
        await ExpectAsync(HttpStatusCode.OK, "admin:secret", devices);

        // This password has just been accepted, and the controller listener takes it without a certificate.
        await ExpectAsync(HttpStatusCode.Unauthorized, "admin:secret", null);
        await ExpectAsync(HttpStatusCode.Unauthorized, "admin:secret", users, "carol");
        Directory.Delete(folder, recursive: true);

        async Task ExpectAsync(HttpStatusCode status, string? login, LocalAuthority? issuer, string name = "root")
        {
            SocketsHttpHandler handler = new() { UseProxy = false };
            handler.SslOptions.RemoteCertificateValidationCallback =
                (_, own, _, _) => node.Server.Security.ServerCertificate!.TargetCertificate.Equals(own);
            handler.SslOptions.ClientCertificateContext = issuer?.Issue(name, [], 1) is var (certificate, key)
                ? SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(certificate, key), null, true)
                : null;
            using HttpClient http = new(handler);
            http.DefaultRequestHeaders.Authorization =
                login is null ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
            Assert.All(
                await Task.WhenAll(
                    http.GetAsync($"{node.Server.AdminAddresses[0]}/v1/node"),
                    http.GetAsync($"{node.Server.Node.Config.GetList("schema.registry.listeners")[0]}/subjects")),
                response => Assert.Equal(status, response.StatusCode));
        }
    }
}
