using System.Text.RegularExpressions;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>The chart without a cluster. <see cref="KubernetesRun"/> installs it.</summary>
[Trait("Category", "Slow")]
public sealed class ChartTests
{
    private const string Everything = "tls.secret=t,auth.secret=a,backup.secret=b,podMonitor.enabled=true,"
        + "external.type=NodePort,external.hosts={a},resources.limits.cpu=0.5,resources.limits.memory=2048Mi,"
        + "rack.names={a,b},provisioning.topics[0].name=t";

    private const string Balancers = "external.type=LoadBalancer,external.hosts={a,b,c}";
    private const string ClientCertificates = "config.listener.name.external.ssl.client.auth=required";

    [Fact]
    public Task PlainManifests_RenderedAgain_AreUnchanged() => RunAsync(
        "d=$(mktemp -d); trap 'rm -r $d' EXIT; scripts/publish.sh manifests $d; diff -r $d packaging/kubernetes");

    [Fact]
    public async Task Template_TwiceOrWithOneMorePod_ChangesNoPod()
    {
        Assert.Equal(await RenderAsync(Everything), await RenderAsync(Everything));
        string three = await RenderAsync(Everything, "-s templates/nodes.yaml");

        Assert.Contains("replicas: 3", three);
        Assert.Equal(
            three.Replace("replicas: 3", "replicas: 4"),
            await RenderAsync($"{Everything},replicas=4", "-s templates/nodes.yaml"));
    }

    [Theory]
    [InlineData("replicas=2", "replicas")]
    [InlineData("replicas=0", "set paused=true")]
    [InlineData("tls.enabled=true", "enabled")]
    [InlineData("storage.size=20GB", "size")]
    [InlineData("external.type=NodePort", "external.hosts needs one host")]
    [InlineData("external.type=LoadBalancer,external.hosts={a,a,b,c}", "a different host")]
    [InlineData("external.type=LoadBalancer", "a different host")]
    [InlineData("external.type=NodePort,external.hosts={a},external.port=9094", "outside external.nodePortRange")]
    [InlineData("external.type=NodePort,external.hosts={a}", "external.allowAnonymous=true")]
    [InlineData($"{Balancers},tls.secret=t", "external.allowAnonymous=true")]
    [InlineData($"{Balancers},{ClientCertificates}", "external.allowAnonymous=true")]
    [InlineData($"{Balancers},external.loadBalancerSourceRanges={{10.0.0.0/8,::/0}}", "external.allowAnonymous=true")]
    [InlineData("backup.schedule=0 24 * * *", "24 is not between 0 and 23")]
    [InlineData("resources.requests.memory=2048m", "Write the unit as Mi")]
    [InlineData("resources.requests.cpu=500M", "cpu")]
    [InlineData("config.listeners=A://:1", "sets listeners itself")]
    [InlineData(@"config.min\.insync\.replicas=4", "replicas is only 3")]
    [InlineData(@"tls.secret=a,config.ssl\.client\.auth=required", "no client certificate")]
    [InlineData("transition.step=1", "cannot lead from PLAINTEXT to PLAINTEXT")]
    [InlineData("resources.limits.memory=2G", "resources: the request of memory")]
    [InlineData("backup.resources.requests.cpu=1,backup.resources.limits.cpu=900m", "request of cpu")]
    [InlineData("rack.names={a},config.broker.rack=b", "only one of")]
    [InlineData("provisioning.users[0].name=a,provisioning.users[0].secret=b", "need auth.secret")]
    public async Task Template_WrongValue_NamesIt(string values, string text) =>
        Assert.Matches($"(?s)^Error: .*{text}", await RenderAsync(values));

    [Theory]
    [InlineData("tls=null,external=null,backup=null,jobs=null,transition=null", "serviceName: k-nodes")]
    [InlineData("fullnameOverride=k", """matchLabels: app.kubernetes.io/name: "k" template:""")]
    [InlineData("nameOverride=kafka", "0@k-kafka-0.")]
    [InlineData("global.imageRegistry=b.test,image.repository=a.test/x/y,image.tag=v", "image: b.test/x/y:v")]
    [InlineData("config.log.retention.hours=72", "KAFKA_LOG_RETENTION_HOURS value: \"72\"")]
    [InlineData("tls.secret=t", "secret: optional: true secretName: t")]
    [InlineData($"{Balancers},external.allowAnonymous=true", "type: LoadBalancer")]
    [InlineData($"{Balancers},external.loadBalancerSourceRanges={{10.0.0.0/8}}", "type: LoadBalancer")]
    [InlineData($"{Balancers},tls.secret=t,{ClientCertificates}", "type: LoadBalancer")]
    [InlineData("paused=true", "serviceName: k-nodes replicas: 0")]
    [InlineData("provisioning.topics[0].name=t,backup.secret=b,backup.restore=true", "replicas: 0 strategy:")]
    [InlineData("provisioning.topics[0].name=t", "k-provision} matchExpressions: [{key: job-name, operator: DoesNot")]
    [InlineData("imagePullSecrets[0].name=s", "name: k-prepare-")]
    public async Task Template_Value_HasItsEffect(string values, string text) =>
        Assert.Contains(text, await RenderAsync(values));

    [Theory]
    [InlineData("podLabels.a=b", " a: b ")]
    [InlineData("podAnnotations.a=b", " a: b ")]
    [InlineData("priorityClassName=p", "priorityClassName: p")]
    [InlineData("global.imagePullSecrets={s}", "imagePullSecrets: - name: s")]
    [InlineData("resources.limits.cpu=7", "limits: cpu: 7")]
    public async Task Template_PodValue_ReachesEveryPod(string values, string text)
    {
        string[] objects = (await RenderAsync($"{Everything},{values}")).Split("# Source:");
        string[] pods = [.. objects.Where(one => one.Contains("containers:", StringComparison.Ordinal))];

        Assert.Equal(7, pods.Length);
        Assert.All(pods, pod => Assert.Contains(text, pod));
    }

    [Fact]
    public async Task Template_WithoutHooks_HasNoObjectThatRefusesAPatch() =>
        Assert.DoesNotMatch("kind: (Job|Pod) ", await RenderAsync(Everything, "--no-hooks"));

    [Fact]
    public async Task Config_LargeNumbersAndEscapes_StayAsWritten()
    {
        string text = await RenderAsync(
            "replicas=3", """--set-json 'config={"a_b-c.d": 604800000, "e": "$(X)\\", "f": false}'""");

        Assert.Contains("KAFKA_A__B___C_D value: \"604800000\"", text);
        Assert.Contains("""KAFKA_E value: "$$(X)\\\\" - name: KAFKA_F value: "false" """, text);
    }

    [Fact]
    public void Versions_OfChartAndDockerfile_AreThatOfTheSources()
    {
        string version = Regex.Match(Read("Directory.Build.props"), "<Version>(.*)<").Groups[1].Value;

        Assert.Contains($"ARG VERSION={version}\n", Read("Dockerfile"));
        Assert.Contains($"version: {version}\nappVersion: {version}\n", Read("packaging/helm/kraftsharp/Chart.yaml"));

        static string Read(string file) => File.ReadAllText(Repository.PathOf(file));
    }

    private static Task<string> RenderAsync(string values, string options = "") => RunAsync(
        $"helm template k packaging/helm/kraftsharp --set '{values}' {options} 2>&1 | tr -s '[:space:]' ' '");

    private static Task<string> RunAsync(string commands)
    {
        Require.All(Installed.Helm);
        return Shell.RunAsync(
            "bash", ["-ec", $"PATH=$PATH:$0/bin; {commands}", Repository.ArtifactOf("helm")]);
    }
}
