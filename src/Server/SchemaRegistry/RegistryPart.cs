using KRaftSharp.Broker.Node;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>Owns the schema registry of a node, and lets the node's broker validate records with it.</summary>
internal sealed class RegistryPart : IBrokerPart
{
    public RegistryPart(PartServices services)
    {
        Registry = new LocalRegistry(services.Node);
        Validation = new RecordValidation(
            services.Node, Registry, services.Broker?.Replicas,
            services.Broker?.Clock ?? services.Node.Environment.Time);
        services.Broker?.Produce.Validation = Validation;
    }

    public LocalRegistry Registry { get; }

    public RecordValidation Validation { get; }

    public Task StopAsync() => Task.CompletedTask;
}
