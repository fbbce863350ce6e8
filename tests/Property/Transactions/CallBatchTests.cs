using System.Text;
using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Property.Transactions;

/// <summary>Calls arrive, requests end with or without a response, and calls are cancelled, in any order. Each call
/// leaves once, the oldest first, and no request is larger than its receiver may count it.</summary>
public sealed class CallBatchTests
{
    private const int Connections = CallBatches<Call, string>.Connections;
    private const int MaxBytes = CallBatches<Call, string>.MaxBytes;

    [Property(MaxTest = 100)]
    public void Calls_AnyOrderOfEvents_LeaveOnceInRequestsOfLimitedSize(DoNotSize<ulong> seed) =>
        Assert.Null(Run(seed.Item, call => CallSize.Of(call.Partitions, call.Id)));

    [Fact]
    public void LimitThatCountsOnlyCalls_IsFound() =>
        PlantedFaultAssert.CaughtBy("is too large", 20, seed => Run(seed, _ => new CallSize(1, 0)));

    [Fact]
    public void LimitThatIgnoresLongIds_IsFound() =>
        PlantedFaultAssert.CaughtBy("is too large", 50, seed => Run(seed, call => CallSize.Of(call.Partitions)));

    private static string? Run(ulong seed, Func<Call, CallSize> sizeOf)
    {
        Prng random = new(seed);
        CallBatches<Call, string> batches = new(call => call.Id);
        List<Call> waiting = [];
        List<int> busy = [];
        for (int step = 0; step < 150 || waiting.Count > 0; step++)
        {
            int choice = step < 150 ? random.Below(20) : 1;
            if (choice < 3 && busy.Count > 0)
            {
                int ended = busy[random.Below(busy.Count)];
                busy.Remove(ended);
                Call[] failed = batches.Release(ended, hasResponse: choice > 0);
                if (!failed.SequenceEqual(choice > 0 ? [] : waiting))
                {
                    return "the waiting calls do not fail exactly with a request that has no response";
                }

                waiting.RemoveAll(failed.Contains);
            }
            else if (choice == 3)
            {
                string id = $"t{random.Below(30)}";
                batches.RemoveAll(call => call.Id == id);
                waiting.RemoveAll(call => call.Id == id);
            }
            else
            {
                waiting.Add(Draw(random));
                batches.Add(waiting[^1], sizeOf(waiting[^1]));
            }

            if (TakeAll(batches, waiting, busy) is { } violation)
            {
                return violation;
            }
        }

        return null;
    }

    private static string? TakeAll(CallBatches<Call, string> batches, List<Call> waiting, List<int> busy)
    {
        while (batches.TryTake(out int connection, out List<Call>? calls))
        {
            string? violation = calls switch
            {
                _ when connection != Enumerable.Range(0, Connections).Except(busy).Min() => "has the wrong connection",
                _ when calls[0] != waiting[0] => "lacks the oldest call",
                _ when !calls.TrueForAll(waiting.Remove) => "has a call that does not wait",
                _ when calls.DistinctBy(call => call.Id).Count() < calls.Count => "has a key twice",
                [_, _, ..] when CountedBytes(calls) > MaxBytes => "is too large",
                _ => null,
            };
            if (violation is not null)
            {
                return $"a request {violation}";
            }

            busy.Add(connection);
        }

        return waiting.Count > 0 && busy.Count < Connections ? "a call waits beside a free connection" : null;
    }

    private static Call Draw(Prng random)
    {
        int width = random.Below(10) == 0 ? random.Between(500, 4000) : random.Between(1, 120);
        string padding = random.Below(15) == 0 ? new string('é', random.Between(50, 5000)) : "";
        int topics = random.Between(1, 3);
        return new Call(
            $"t{random.Below(30)}{padding}",
            [.. Enumerable.Range(0, width).Select(index => new TopicPartition($"topic-{index % topics}", index))]);
    }

    /// <summary>Returns what a broker's reader counts for the arrays of the request.</summary>
    private static long CountedBytes(List<Call> calls)
    {
        AddPartitionsToTxnRequest request = new();
        foreach (Call call in calls)
        {
            request.Transactions.Add(new() { TransactionalId = call.Id });
            request.Transactions[^1].Topics.AddRange(call.Partitions.GroupBy(one => one.Topic).Select(
                topic => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(one => one.Partition)],
                }));
        }

        using EncodedFrame encoded = RequestFrame.Encode(request, 5, 1, "");
        byte[] frame = encoded.ToArray()[sizeof(int)..];
        WireReader reader = new(frame);
        Assert.True(RequestFrame.TryDecode(ref reader, frame, out _, out _, out _));
        return reader.DecodedBytes - request.Transactions.Sum(one => sizeof(char)
            * (Encoding.UTF8.GetByteCount(one.TransactionalId) + one.Topics.Sum(t => t.Name.Length)));
    }

    private sealed class Call(string id, List<TopicPartition> partitions)
    {
        public string Id => id;

        public List<TopicPartition> Partitions => partitions;
    }
}
