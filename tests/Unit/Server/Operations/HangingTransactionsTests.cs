using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Server.Operations;

/// <summary>The rule for hanging transactions finds them, and raises no false alarm.</summary>
public sealed class HangingTransactionsTests
{
    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly ProducerDescription Producer = new(7, 0, 0, 1000, -1, TransactionStartOffset: 40);

    [Theory]
    [InlineData(null, true)]
    [InlineData("other", true)]
    [InlineData("orders", false)]
    public async Task Transaction_OpenInItsPartition_HangsUnlessACoordinatorHasThatPartition(string? topic, bool hangs)
    {
        Cluster cluster = new() { Tracked = topic is null ? null : [new(topic, 0)] };

        Assert.Equal(hangs ? 1 : 0, (await FindAsync(cluster)).Count);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(42)]
    public async Task Transaction_EndsWhileItsCoordinatorIsAsked_DoesNotHang(long nextStart) => Assert.Empty(
        await FindAsync(new() { Tracked = [], Now = Producer with { TransactionStartOffset = nextStart } }));

    [Fact]
    public Task Transaction_OfAnIdThatTheCallerMayNotSee_IsNotJudged() =>
        Assert.ThrowsAsync<KafkaException>(() => FindAsync(new() { HidesIds = true }));

    private static Task<List<OpenTransaction>> FindAsync(Cluster cluster) =>
        HangingTransactions.FindAsync(cluster, [new(Orders, Producer)]);

    private sealed class Cluster : ITransactionCluster
    {
        /// <summary>Null if the listing lacks the producer.</summary>
        public TopicPartition[]? Tracked { get; init; }

        public ProducerDescription Now { get; init; } = Producer;

        public bool HidesIds { get; init; }

        public Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(TopicPartition partition) =>
            Task.FromResult<IReadOnlyList<ProducerDescription>>([Now]);

        public Task<IReadOnlyList<TransactionListing>> ListAsync(long[] producerIds) =>
            Task.FromResult<IReadOnlyList<TransactionListing>>(Tracked is null ? [] : [new("shop", 7, "Ongoing", 1)]);

        public Task<IReadOnlyList<TopicPartition>?> FindPartitionsAsync(string transactionalId) => HidesIds
            ? throw new KafkaException(ErrorCode.TransactionalIdAuthorizationFailed)
            : Task.FromResult<IReadOnlyList<TopicPartition>?>(Tracked);

        public Task<TopicCopies> FindCopiesAsync(IEnumerable<string> topics) => Task.FromResult(new TopicCopies(new()));
    }
}
