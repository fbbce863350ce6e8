using KRaftSharp.Client;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Operations;

/// <summary>Asks one broker to check its replicas of some partitions for corruption, and collects its findings.
/// </summary>
/// <remarks>A check can take hours, so the broker does a part of it for each request. The first request names the
/// partitions, and the later ones only the id of the run. If the broker cannot do the check, each replica gets a
/// finding that says so, and none passes as intact.</remarks>
internal sealed class BrokerVerification(int broker, IReadOnlyList<TopicPartition> partitions)
{
    private volatile VerifyResultData _progress = new();

    public int Broker => broker;

    public IReadOnlyList<TopicPartition> Partitions => partitions;

    public int ReplicaCount => partitions.Count;

    /// <summary>The broker's last response. Any thread.</summary>
    public VerifyResultData Progress => _progress;

    public IReadOnlyList<Finding> Findings { get; private set; } = [];

    /// <param name="send">Returns null for a response without the result.</param>
    /// <exception cref="KafkaException">The caller lacks the right.</exception>
    public async Task RunAsync(long runId, Func<VerifyData, Task<VerifyResultData?>> send)
    {
        VerifyData request = new()
        {
            RunId = runId,
            Topics = [.. partitions.GroupBy(one => one.Topic, one => one.Partition).Select(
                topic => new VerifyData.VerifyTopic { Name = topic.Key, Partitions = [.. topic] })],
        };
        try
        {
            while (!Take(await send(request)))
            {
                request = new VerifyData { RunId = runId };
            }
        }
        catch (KafkaException error) when (error.Code != ErrorCode.ClusterAuthorizationFailed)
        {
            Skip(error.Message);
        }
    }

    private static IEnumerable<Finding> Each(IEnumerable<TopicPartition> all, FindingKind kind, string cause) =>
        all.Select(one => new Finding(new(one.Topic, one.Partition), kind, cause));

    private void Skip(string cause) => Findings = [.. Each(partitions, FindingKind.Unverified, cause)];

    /// <summary>Returns true for the last response.</summary>
    private bool Take(VerifyResultData? response)
    {
        if (response is null or { IsUnknownRun: true })
        {
            Skip(response is null
                ? $"broker {broker} runs Apache Kafka, which cannot verify its logs"
                : $"broker {broker} has restarted, or has too many checks at once");
            return true;
        }

        _progress = response;
        Findings = response.Findings.ConvertAll(one => new Finding(
            new(one.Topic, one.PartitionIndex),
            Enum.IsDefined((FindingKind)one.Kind) ? (FindingKind)one.Kind : FindingKind.Unverified, one.Description,
            one.BrokerId < 0 ? null : one.BrokerId));
        return response.IsDone;
    }
}
