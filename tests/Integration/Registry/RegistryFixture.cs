using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Registry;

/// <summary>Three nodes that serve the schema registry.</summary>
public sealed class RegistryFixture : IAsyncLifetime
{
    public KafkaTestCluster Cluster { get; private set; } = null!;

    public SchemaRegistryClient Client { get; private set; } = null!;

    public string Folder { get; } = Directory.CreateTempSubdirectory("kraftsharp-schemas-").FullName;

    /// <summary>Creates an Avro schema that is compatible with all others of this method.</summary>
    public static SchemaDefinition Numbered(int number) => new(SchemaType.Avro, $$"""{"type":"int","n":{{number}}}""");

    public static async Task<int> ErrorOfAsync(Task call) =>
        (await Assert.ThrowsAsync<SchemaRegistryException>(() => call)).ErrorCode;

    public async ValueTask InitializeAsync()
    {
        Cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, SchemaRegistry = true });
        Client = new SchemaRegistryClient(Cluster.SchemaRegistryUrls);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        Directory.Delete(Folder, recursive: true);
        await Cluster.DisposeAsync();
    }
}

[CollectionDefinition(nameof(RegistryGroup))]
public sealed class RegistryGroup : ICollectionFixture<RegistryFixture>;
