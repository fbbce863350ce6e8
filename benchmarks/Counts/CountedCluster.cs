using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Client;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Brokers whose work is counted, and a controller in a process of its own, whose work is not.</summary>
internal sealed class CountedCluster(string data, int portBase, bool usesTls) : IDisposable
{
    private const int ControllerId = 0;

    // A flush ends at the disk's pace, so the operations that share one would differ from round to round.
    private const string NoFlush = "log.flush.interval.messages=9223372036854775807";

    // Work that comes only every few seconds would fall into some counts and not into others.
    private static readonly string[] CalmSettings =
    [
        "metadata.max.idle.interval.ms=0", "kraftsharp.silence.timeout.ms=0",
        "kraftsharp.log.scan.interval.ms=0", "replica.high.watermark.checkpoint.interval.ms=3600000",
        "log.cleaner.backoff.ms=3600000", "broker.heartbeat.interval.ms=60000",
        "replica.fetch.wait.max.ms=20000",
    ];

    // Under valgrind, a node is some tens of times slower.
    private static readonly string[] PatientSettings =
    [
        "broker.session.timeout.ms=180000", "initial.broker.registration.timeout.ms=180000",
        "replica.lag.time.max.ms=180000",
    ];

    private readonly List<CountedNode> _nodes = [];
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>The brokers, whose ids begin with 1.</summary>
    public CountedNode[] Brokers { get; private set; } = [];

    public string[] Servers => [.. Enumerable.Range(1, Brokers.Length).Select(id => Address(id, Listener.Plain))];

    private X509Certificate2 Certificate => field ??=
        new CertificateRequest("CN=localhost", _key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(365));

    private string Keystore => Path.Combine(data, "keystore.pem");

    /// <param name="measure">What the brokers' counters must count.</param>
    public async Task StartAsync(string binary, int brokers, string measure)
    {
        Directory.CreateDirectory(data);
        await File.WriteAllLinesAsync(Keystore, [_key.ExportPkcs8PrivateKeyPem(), Certificate.ExportCertificatePem()]);
        for (int id = ControllerId; id <= brokers; id++)
        {
            string config = Path.Combine(data, $"{id}.properties");
            await File.WriteAllLinesAsync(config, [.. SettingsOf(id), NoFlush, .. CalmSettings, .. PatientSettings]);
            _nodes.Add(new CountedNode(binary, config, measure switch
            {
                Count.Instructions when id != ControllerId => new Callgrind(Path.Combine(data, $"{id}.profile")),
                Count.SystemCalls when id != ControllerId => new Strace(Path.Combine(data, $"{id}.trace")),
                _ => new OwnCounters(Address(id, Listener.Admin)),
            }));
        }

        Brokers = [.. _nodes[1..]];
        await Task.WhenAll(_nodes.Select(node => node.WaitUntilStartedAsync()));
    }

    public LoadConnection Connect(int broker) => new(
        BrokerAddress.Parse(Address(broker, usesTls ? Listener.Tls : Listener.Plain)),
        (int)ICounter.Patience.TotalMilliseconds, usesTls ? Certificate : null);

    /// <summary>Waits until the brokers have nothing left to do.</summary>
    /// <remarks>A request that arrives earlier shares some work with the one before it, such as a follower's fetch.
    /// The counts would then depend on the speed of the machine.</remarks>
    public void WaitUntilAsleep()
    {
        Stopwatch time = Stopwatch.StartNew();

        // After its response, the leader wakes the followers, which wake it again. Two passes cover that in any order.
        foreach (CountedNode broker in Brokers.Concat(Brokers))
        {
            // A thread can wake one that was looked at before, and fall asleep. So it takes two looks in a row.
            while (!(broker.Threads.AreAsleep() && broker.Threads.AreAsleep()))
            {
                if (time.Elapsed > ICounter.Patience)
                {
                    throw new TimeoutException("a broker keeps working without a request, or the machine is too busy");
                }

                Thread.Sleep(1);
            }
        }
    }

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _key.Dispose();
        Directory.Delete(data, recursive: true);
    }

    private string Address(int id, Listener listener) => $"127.0.0.1:{portBase + (10 * id) + (int)listener}";

    private string[] SettingsOf(int id)
    {
        string controller = Address(ControllerId, Listener.Plain);
        string[] own = id == ControllerId
            ? ["process.roles=controller", $"listeners=CONTROLLER://{controller}"]
            :
            [
                "process.roles=broker",
                $"listeners=PLAINTEXT://{Address(id, Listener.Plain)}"
                    + (usesTls ? $",SSL://{Address(id, Listener.Tls)}" : ""),
                $"kraftsharp.admin.listeners=http://{Address(id, Listener.Admin)}",
                "ssl.keystore.type=PEM", $"ssl.keystore.location={Keystore}",
                "offsets.topic.num.partitions=1", "offsets.topic.replication.factor=1",
            ];
        return
        [
            $"node.id={id}", $"log.dirs={data}/{id}", "controller.listener.names=CONTROLLER",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL",
            $"controller.quorum.voters={ControllerId}@{controller}", .. own,
        ];
    }

    private enum Listener
    {
        Plain,
        Tls,
        Admin,
    }
}
