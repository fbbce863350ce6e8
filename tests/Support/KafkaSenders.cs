using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests;

/// <summary>The errors that a broker of Apache Kafka 4.4 copes with when another broker answers its call.</summary>
/// <remarks>Our own senders retry nearly everything, so a cluster of our nodes would never show a wrong error. The
/// lists come from the classes that handle these responses in Kafka. Its senders of Fetch, OffsetsForLeaderEpoch,
/// ListOffsets, AlterPartition and AllocateProducerIds try again after any error that they do not know.</remarks>
internal static class KafkaSenders
{
    /// <summary>TransactionMarkerRequestCompletionHandler drops the marker after any other error.</summary>
    private static readonly ErrorCode[] Markers =
    [
        // It sends the marker again.
        ErrorCode.UnknownTopicOrPartition, ErrorCode.NotLeaderOrFollower, ErrorCode.NotEnoughReplicas,
        ErrorCode.NotEnoughReplicasAfterAppend, ErrorCode.RequestTimedOut, ErrorCode.KafkaStorageError,

        // It leaves the transaction to its successor, or goes on without this partition.
        ErrorCode.InvalidProducerEpoch, ErrorCode.TransactionCoordinatorFenced,
        ErrorCode.UnsupportedForMessageFormat, ErrorCode.UnsupportedVersion,
    ];

    /// <summary>AddPartitionsToTxnManager passes the error on to the producer, whose transaction any other one fails.
    /// </summary>
    private static readonly ErrorCode[] AddPartitions =
    [
        // The producer gets an error that it retries.
        ErrorCode.ConcurrentTransactions, ErrorCode.CoordinatorLoadInProgress, ErrorCode.CoordinatorNotAvailable,
        ErrorCode.NotCoordinator, ErrorCode.UnknownTopicOrPartition,

        // The transaction has ended, or another producer has taken its id.
        ErrorCode.ProducerFenced, ErrorCode.InvalidProducerIdMapping, ErrorCode.TransactionAbortable,
        ErrorCode.InvalidTxnState,
    ];

    /// <summary>PersisterStateManager fails the members' request after any other error.</summary>
    private static readonly ErrorCode[] ShareState =
    [
        // It calls again.
        ErrorCode.CoordinatorNotAvailable, ErrorCode.CoordinatorLoadInProgress, ErrorCode.NotCoordinator,
        ErrorCode.UnknownTopicOrPartition,

        // Its state is outdated or deleted. Kafka's coordinator gives the same answers.
        ErrorCode.FencedLeaderEpoch, ErrorCode.FencedStateEpoch, ErrorCode.InvalidRequest,
    ];

    /// <summary>Two errors cannot meet a sender of Kafka in a working cluster. A topic is closed only where all nodes
    /// are ours, and a broker without the permission is set up wrongly.</summary>
    private static readonly ErrorCode[] Always =
        [ErrorCode.None, ErrorCode.PolicyViolation, ErrorCode.ClusterAuthorizationFailed];

    public static bool Accept(ApiKey key, ErrorCode error) => Always.Contains(error) || key switch
    {
        ApiKey.WriteTxnMarkers => Markers.Contains(error),
        ApiKey.AddPartitionsToTxn => AddPartitions.Contains(error),
        _ => ShareState.Contains(error),
    };

    /// <summary>Returns the errors of a response to a broker's call, and none for other responses.</summary>
    public static IEnumerable<ErrorCode> ErrorsOf(IApiMessage response) => response switch
    {
        WriteTxnMarkersResponse written => written.Markers.SelectMany(marker => marker.Topics)
            .SelectMany(topic => topic.Partitions, (_, partition) => partition.ErrorCode),
        AddPartitionsToTxnResponse added => added.ResultsByTransaction.SelectMany(one => one.TopicResults)
            .SelectMany(topic => topic.ResultsByPartition, (_, partition) => (ErrorCode)partition.PartitionErrorCode),
        InitializeShareGroupStateResponse one => one.Results.SelectMany(t => t.Partitions, (_, p) => p.ErrorCode),
        ReadShareGroupStateResponse one => one.Results.SelectMany(t => t.Partitions, (_, p) => p.ErrorCode),
        WriteShareGroupStateResponse one => one.Results.SelectMany(t => t.Partitions, (_, p) => p.ErrorCode),
        DeleteShareGroupStateResponse one => one.Results.SelectMany(t => t.Partitions, (_, p) => p.ErrorCode),
        ReadShareGroupStateSummaryResponse one => one.Results.SelectMany(t => t.Partitions, (_, p) => p.ErrorCode),
        _ => [],
    };

    /// <exception cref="InvalidOperationException">Kafka would not cope with an error of this response.</exception>
    public static void Check(IApiMessage response)
    {
        foreach (ErrorCode error in ErrorsOf(response).Where(error => !Accept(response.Key, error)))
        {
            throw new InvalidOperationException($"Kafka's sender of {response.Key} does not accept {error}");
        }
    }
}
