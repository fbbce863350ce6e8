using KRaftSharp.Broker.Node;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>Owns the schema registry of a node, and lets the node's broker validate records with it.</summary>
internal sealed class RegistryPart : IBrokerPart
{
    public RegistryPart(PartServices services)
    {
        Registry = new LocalRegistry(services.Node);
        if (services.Broker is { } broker)
        {
            broker.Produce.Validation = new RecordValidation(services.Node, Registry, broker.Replicas, broker.Clock);
        }
    }

    public LocalRegistry Registry { get; }

    public Task StopAsync() => Task.CompletedTask;
}
