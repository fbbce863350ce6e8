using KRaftSharp.Broker.Node;
using KRaftSharp.Registry.Storage;

namespace KRaftSharp.Mirror.Copies;

internal static class MirroredNodes
{
    public static MirrorOperations Mirrors(this KafkaNode node) => PartOf(node).Operations;

    /// <summary>Opens the topic <c>_schemas</c> of the node's own cluster.</summary>
    public static ISchemaLog OpenSchemas(this KafkaNode node) => PartOf(node).OpenSchemas(node);

    private static MirrorPart PartOf(KafkaNode node) =>
        node.Part<MirrorPart>() ?? throw new InvalidOperationException("The node was created without mirrors.");
}
