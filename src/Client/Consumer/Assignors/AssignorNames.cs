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

    /// <summary>Replaces configured names with their assignors. The configuration binder appends the names to the
    /// default list, so the defaults are dropped if the list has any such name.</summary>
    public static IReadOnlyList<IPartitionAssignor> Resolve(IReadOnlyList<IPartitionAssignor> assignors) =>
        assignors.OfType<BoundName>().Any()
            ? [.. assignors.OfType<BoundName>().Select(bound => Find(bound.Name))]
            : assignors;

    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
        sourceType == typeof(string);

    // The binder hides an exception from the conversion of a list's item. So only keep the name here, and let Resolve
    // look it up and report an unknown one.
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
