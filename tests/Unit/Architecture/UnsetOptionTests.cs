using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>An option that only tests set lets them pass on a path that no real node takes. So the product itself must
/// set each of its properties and pass each of its optional parameters somewhere.</summary>
public sealed class UnsetOptionTests
{
    private const string Outside = "replaces the network, the disk, threads, processes or chance";
    private const string Size = "only a size, which tests lower to reach the limit with little data";
    private const string Wait = "only a duration, which tests shorten";

    /// <summary>The options that the product leaves at their defaults, each with the reason why that hides nothing.
    /// </summary>
    private static readonly Dictionary<string, string> Justified = new()
    {
        ["ClusterLink(runtime)"] = Outside,
        ["MirrorLogins.Runtime"] = Outside,
        ["SocketListener.Accept"] = Outside,
        ["SocketTransport.NewSession"] = Outside,
        ["SocketTransport.Defer"] = Outside,
        ["Dialer.Resolve"] = Outside,
        ["Dialer.SkipRetransmissions"] = Outside,
        ["DynamicLimits.Resolve"] = Outside,
        ["DevContext.Processes"] = Outside,
        ["ClientRuntime.Continuations"] = Outside,
        ["ScramClient(nonce)"] = Outside,
        ["TestClusterOptions.WrapStore"] = Outside,
        ["TestClusterOptions.ClusterId"] = Outside,
        ["MemoryStorage.OnCreateDirectory"] = Outside,
        ["MemoryStorage.OnFlush"] = Outside,
        ["MemoryStorage.OnSpace"] = Outside,
        ["RequestMemory(heapBytes)"] = Size,
        ["ReadThreads(maxThreads)"] = Size,
        ["KeyComparison(maxKeys)"] = Size,
        ["LogDigest(maxKeySlots)"] = Size,
        ["DiskStorage(maxWithSockets)"] = Size,
        ["RateQuota.MaxBytes"] = Size,
        ["FetchSessionCache.MaxBytes"] = Size,
        ["ClientTelemetry.MaxBytes"] = Size,
        ["PushedMetrics.MaxBytes"] = Size,
        ["AzureApi.PageSize"] = Size,
        ["S3Api.PageSize"] = Size,
        ["BatchFilter.MaxHeldBytes"] = Size,
        ["RecordValidationOptions.MaxRewrittenBytes"] = Size,
        ["RaftOptions.MaxBatchBytes"] = Size,
        ["CloudStore.RequestTimeout"] = Wait,
        ["CloudStore.Time"] = "lets a test reach a limit of minutes at once",
        ["RaftOptions.FetchMaxWaitMs"] = Wait,
        ["RegistryOptions.ReadLease"] = "spares unit tests a wait for each write; simulated nodes keep the lease",
        ["NodeEnvironment.FirstProducerEpoch"] = "reaches the last epoch without 32,000 transactions",
        ["NodeEnvironment.Spread"] = "lets the simulator's single thread take the paths for many cores",
        ["RecordBatchOptions.BaseTimestampMs"] = "builds test input: batches as Kafka has written them",
        ["RecordHeader.Value"] = "released API; the constructor gives it its value",
        ["WireSizer.AddTags(knownCount)"] = "the generated messages pass it",
        ["MetadataResponseTopic.Partitions"] = "each field of a message has a setter",
        ["TunnelProxy.Credentials"] = "IWebProxy requires the setter",
    };

    [Fact]
    public void Product_SetsEachOfItsOptions()
    {
        string[] files = [.. SourceTree.CSharpFiles.Where(file => file.StartsWith("src/", StringComparison.Ordinal))];
        UnsetOptions options = new(
            files.Select(AssemblyOf).Distinct().Where(File.Exists),
            files.SelectMany(SourceTree.Nodes<SyntaxNode>));

        string[] unset =
        [
            .. from file in files
               where File.Exists(AssemblyOf(file))
               from node in SourceTree.Nodes<SyntaxNode>(file)
               let option = options.Describe(node)
               where option is not null && !IsForUsers(file, node)
               select option,
        ];

        string unjustified = string.Join('\n', unset.Except(Justified.Keys));
        Assert.True(unjustified.Length == 0, $"Nothing in src sets these. Connect or delete them:\n{unjustified}");
        Assert.Empty(Justified.Keys.Except(unset));
    }

    private static string ProjectOf(string file) => file.Split('/')[1];

    private static string AssemblyOf(string file) => Path.Combine(
        AppContext.BaseDirectory, ProjectOf(file) == "Cli" ? "kraftsharp.dll" : $"KRaftSharp.{ProjectOf(file)}.dll");

    /// <summary>True for the public API of a released package.</summary>
    private static bool IsForUsers(string file, SyntaxNode node) =>
        File.Exists(Path.Combine(SourceTree.Root, "src", ProjectOf(file), "PublicAPI.Shipped.txt"))
        && node.AncestorsAndSelf().OfType<MemberDeclarationSyntax>().All(member =>
            member is BaseNamespaceDeclarationSyntax or { Parent: InterfaceDeclarationSyntax }
            || member.Modifiers.Any(word => word.Text is "public" or "protected"));
}
