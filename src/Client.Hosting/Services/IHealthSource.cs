namespace KRaftSharp.Client.Hosting;

/// <summary>A hosted service of another package, whose problems make <see cref="KafkaHealthCheck"/> degraded.</summary>
internal interface IHealthSource
{
    IEnumerable<string> Problems { get; }
}
