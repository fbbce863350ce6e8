namespace KRaftSharp.Tests.Interop.Clients;

/// <summary>A fact that is skipped without Apache Kafka's jars, or without kcat.</summary>
public sealed class KafkaFactAttribute : FactAttribute
{
    public KafkaFactAttribute() => Skip = Installed.Java ?? Installed.Kcat;
}
