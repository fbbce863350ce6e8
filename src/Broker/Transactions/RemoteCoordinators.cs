using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Transactions;

/// <summary>Sends the AddPartitionsToTxn requests of a <see cref="PartitionVerifier"/> to the coordinators on other
/// brokers. Calls that wait for the same broker share a request (see <see cref="CallBatches{TCall,TKey}"/>).
/// Thread-safe.</summary>
internal sealed class RemoteCoordinators(BrokerRequests brokers, Action<Exception> onFatalError)
{
    private const short RequestVersion = 5;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, CallBatches<Call, string>> _batches = [];

    /// <param name="adds">False if the coordinator only verifies that the transaction has the partitions.</param>
    public Task<PartitionErrors> CallAsync(
        int broker, TransactionalProducerId producer, IReadOnlyList<TopicPartition> partitions, bool adds)
    {
        Call call = new(producer, partitions, adds);
        CallSize size = CallSize.Of(partitions, producer.TransactionalId);
        lock (_lock)
        {
            if (!_batches.TryGetValue(broker, out CallBatches<Call, string>? batches))
            {
                _batches.Add(broker, batches = new(static one => one.Producer.TransactionalId));
            }

            batches.Add(call, size);
        }

        SendNext(broker);
        return call.Result.Task;
    }

    private void SendNext(int broker)
    {
        int connection;
        List<Call>? calls;
        lock (_lock)
        {
            if (!_batches[broker].TryTake(out connection, out calls))
            {
                return;
            }
        }

        SendAsync(broker, connection, calls).OwnedBy(onFatalError);
    }

    private async Task SendAsync(int broker, int connection, List<Call> calls)
    {
        AddPartitionsToTxnRequest request = new() { Transactions = calls.ConvertAll(TransactionOf) };
        (RpcStatus status, var response) = await brokers.OnConnection(connection)
            .TrySendAsync<AddPartitionsToTxnResponse>(broker, request, RequestVersion);
        lock (_lock)
        {
            calls.AddRange(_batches[broker].Release(connection, hasResponse: response is not null));
        }

        // Send the next request before the calls are completed. Each completed call goes on to append its records on
        // this thread, which would delay that request.
        SendNext(broker);
        if (response is not null)
        {
            Complete(calls, response);
            return;
        }

        foreach (Call call in calls)
        {
            // A coordinator before Kafka 3.6 cannot verify, so the write goes on without it, as in Kafka.
            bool isSkipped = status == RpcStatus.UnsupportedVersion && !call.Adds;
            call.Result.SetResult(
                PartitionErrors.All(call.Partitions, isSkipped ? ErrorCode.None : ErrorCode.NetworkException));
        }
    }

    private static AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction TransactionOf(Call call) => new()
    {
        TransactionalId = call.Producer.TransactionalId,
        ProducerId = call.Producer.ProducerId,
        ProducerEpoch = call.Producer.ProducerEpoch,
        VerifyOnly = !call.Adds,
        Topics =
        [
            .. call.Partitions.GroupBy(static partition => partition.Topic).Select(
                static topic => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(static partition => partition.Partition)],
                }),
        ],
    };

    private static void Complete(List<Call> calls, AddPartitionsToTxnResponse response)
    {
        Dictionary<(string Id, TopicPartition Partition), ErrorCode> errors = [];
        foreach (var transaction in response.ResultsByTransaction)
        {
            foreach (var topic in transaction.TopicResults)
            {
                foreach (var result in topic.ResultsByPartition)
                {
                    errors[(transaction.TransactionalId, new TopicPartition(topic.Name, result.PartitionIndex))] =
                        (ErrorCode)result.PartitionErrorCode;
                }
            }
        }

        ErrorCode missing = response.ErrorCode == ErrorCode.None ? ErrorCode.UnknownServerError : response.ErrorCode;
        foreach (Call call in calls)
        {
            string id = call.Producer.TransactionalId;
            call.Result.SetResult(new PartitionErrors(
                [.. call.Partitions.Select(one => (one, errors.GetValueOrDefault((id, one), missing)))]));
        }
    }

    private sealed record Call(TransactionalProducerId Producer, IReadOnlyList<TopicPartition> Partitions, bool Adds)
    {
        public TaskCompletionSource<PartitionErrors> Result { get; } = new();
    }
}
