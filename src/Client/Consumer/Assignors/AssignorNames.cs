using System.ComponentModel;
using System.Globalization;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Client.Consumer.Assignors;

/// <summary>Finds the built-in assignors by name, for Kafka's properties and for .NET's configuration binder.</summary>
internal sealed class AssignorNames : TypeConverter
{
    private const string JavaPackage = "org.apache.kafka.clients.consumer.";

    /// <summary>Returns the assignor for a Java class, a protocol name, or a member of
    /// <see cref="PartitionAssignors"/>.</summary>
    public static IPartitionAssignor Find(string name)
    {
        string own = name.StartsWith(JavaPackage, StringComparison.Ordinal) ? name[JavaPackage.Length..] : name;
        return own.ToLowerInvariant() switch
        {
            "rangeassignor" or "range" => PartitionAssignors.Range,
            "roundrobinassignor" or "roundrobin" => PartitionAssignors.RoundRobin,
            "stickyassignor" or "sticky" => PartitionAssignors.Sticky,
            "cooperativestickyassignor" or "cooperative-sticky" or "cooperativesticky" =>
                PartitionAssignors.CooperativeSticky,
            _ => throw new KafkaConfigException(
                "partition.assignment.strategy", name,
                "Class could not be found: set custom assignors with ConsumerOptions.Assignors"),
        };
    }

    /// <summary>Drops the defaults to which the binder has appended the configured names.</summary>
    public static IReadOnlyList<IPartitionAssignor> Resolve(IReadOnlyList<IPartitionAssignor> assignors) =>
        assignors.OfType<BoundName>().Any()
            ? [.. assignors.OfType<BoundName>().Select(bound => Find(bound.Name))]
            : assignors;

    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
        sourceType == typeof(string);

    // The binder hides an error in a list's item, so the name is looked up later.
    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        new BoundName((string)value);

    private sealed record BoundName(string Name) : IPartitionAssignor
    {
        public bool IsCooperative => Find(Name).IsCooperative;

        public ReadOnlyMemory<byte>? UserData(IReadOnlyCollection<TopicPartition> owned, int generation) =>
            Find(Name).UserData(owned, generation);

        public IReadOnlyDictionary<string, List<TopicPartition>> Assign(AssignorInput input) =>
            Find(Name).Assign(input);
    }
}
