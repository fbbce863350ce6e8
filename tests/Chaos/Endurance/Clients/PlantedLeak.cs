using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>Makes a node grow as it would if it leaked connections: each holds a descriptor and the buffers of TLS.
/// </summary>
internal static class PlantedLeak
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    public static async Task RunAsync(string address, ClientServices services, CancellationToken stop)
    {
        IPEndPoint node = IPEndPoint.Parse(address);
        X509ChainPolicy trust =
            new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(services.CaFile);
        SslClientAuthenticationOptions tls = new() { TargetHost = $"{node.Address}", CertificateChainPolicy = trust };
        List<SslStream> leaked = [];
        using PeriodicTimer timer = new(Period);
        while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            Socket socket = new(node.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(node, CancellationToken.None);
                leaked.Add(new SslStream(new NetworkStream(socket, ownsSocket: true)));
                await leaked[^1].AuthenticateAsClientAsync(tls, CancellationToken.None);
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                socket.Dispose(); // the node is down
            }
        }

        leaked.ForEach(connection => connection.Dispose());
    }
}
