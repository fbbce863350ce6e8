using KRaftSharp.Backup.Running;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Backup.Clusters;

/// <summary>The connections of a backup command to a cluster: an admin client, and raw requests to the leaders.
/// Thread-safe.</summary>
internal sealed class ClusterLink : IAsyncDisposable
{
    // A request can wait for 30 seconds in a broker, so the client must wait longer than that for the response.
    private static readonly TimeSpan MinRequestTimeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan MetadataTimeout = TimeSpan.FromSeconds(10);

    private readonly ClusterClient _cluster;
    private readonly Retries _retries;
    private readonly TimeSpan _timeout;

    /// <param name="runtime">Null for sockets and the system clock.</param>
    public ClusterLink(AdminOptions options, BackupServices services, ClientRuntime? runtime = null)
    {
        Admin = KafkaAdmin.Create(options, runtime ?? SocketRuntime.Create(options));
        Services = services;
        _cluster = new ClusterClient(options, runtime ?? SocketRuntime.Create(options));
        _cluster.TrackAllTopics();
        _retries = new Retries(services, firstRetryMs: 0);
        _timeout = options.RequestTimeout > MinRequestTimeout ? options.RequestTimeout : MinRequestTimeout;
    }

    public KafkaAdmin Admin { get; }

    public BackupServices Services { get; }

    public static bool IsUnknownTopic(ErrorCode error) =>
        error is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.InconsistentTopicId;

    /// <exception cref="KafkaException">The code is an error.</exception>
    public static void ThrowIfFailed(object subject, ErrorCode error, string? message = null)
    {
        if (error != ErrorCode.None)
        {
            throw new KafkaException(error, $"{subject}: {new Outcome(error, message).Text}");
        }
    }

    public Task<T> RetryAsync<T>(Func<Task<T>> call, CancellationToken cancellation) =>
        _retries.RunAsync(call, cancellation);

    public Task RetryAsync(Func<Task> call, CancellationToken cancellation) => _retries.RunAsync(call, cancellation);

    /// <summary>Retries a call during an outage. If the cluster does not support the request or forbids it, that
    /// refusal is returned at once as the result, and is not thrown.</summary>
    public Task<Outcome<T>> TryAsync<T>(Func<Task<T>> call, CancellationToken cancellation) =>
        RetryAsync(() => Refusals.CatchAsync(call()), cancellation);

    public Task<IReadOnlyList<TopicView>> ListTopicsAsync(CancellationToken cancellation) =>
        RetryAsync(() => Admin.Topics.ListAsync(includeInternal: true, cancellation), cancellation);

    /// <summary>Makes one attempt to ask every broker about the topics. From then on, the link takes its metadata from
    /// the broker that knows the most partitions and the highest leader epochs, both of which only grow.</summary>
    public async Task FollowNewestBrokerAsync(IReadOnlyCollection<string> topics, CancellationToken cancellation)
    {
        ClusterClient ofAdmin = Admin.Calls.Cluster;
        await ofAdmin.RefreshAsync().WaitAsync(cancellation);
        var views = await Task.WhenAll(ofAdmin.View.Brokers.Values.OrderBy(broker => broker.Id).Select(AskAsync));
        foreach (ClusterClient client in (ClusterClient[])[ofAdmin, _cluster])
        {
            client.Favourite = views.Length > 0 ? views.MaxBy(view => view.Progress).Broker : null;
            await client.RefreshAsync().WaitAsync(cancellation);
        }

        async Task<(BrokerAddress Broker, long Progress)> AskAsync(BrokerNode broker)
        {
            using BrokerResponse response = await ofAdmin.ChannelTo(broker.Address)
                .SendAsync(CopyOrigins.Request(topics), new(4, short.MaxValue), MetadataTimeout)
                .WaitAsync(cancellation);
            return response.Message is MetadataResponse metadata
                ? (broker.Address, metadata.Topics.SelectMany(one => one.Partitions).Sum(one => 2L + one.LeaderEpoch))
                : throw new KafkaException(
                    ErrorCode.BrokerNotAvailable,
                    $"topic {topics.First()} looks shorter than before, but that can be the outdated view of a "
                    + $"broker that is cut off, and broker {broker.Id} does not respond");
        }
    }

    /// <summary>Repeats an exchange with a partition's leader, each time with new metadata.</summary>
    /// <param name="exchange">Sends its requests through the given leader. If it throws a retriable error, it is called
    /// again.</param>
    public Task<T> WithLeaderAsync<T>(
        TopicPartition partition, Func<Leader, Task<T>> exchange, CancellationToken cancellation, bool isWrite = false)
    {
        bool isStale = false;
        return _retries.RunAsync(
            async () =>
            {
                if (isStale || _cluster.View.Find(partition) is null)
                {
                    await _cluster.RefreshAsync().WaitAsync(cancellation);
                }

                isStale = true;
                return await exchange(new Leader(this, partition, cancellation));
            },
            cancellation, isWrite);
    }

    /// <summary>Makes one attempt with any broker. The caller disposes the response.</summary>
    public async Task<BrokerResponse> SendToAnyAsync(IApiMessage request, CancellationToken cancellation) =>
        Checked(await _cluster.SendToAnyAsync(request, VersionRange.All, _timeout).WaitAsync(cancellation));

    /// <summary>Makes one attempt with one broker. The caller disposes the response.</summary>
    public async Task<BrokerResponse> SendToAsync(int broker, IApiMessage request, CancellationToken cancellation)
    {
        BrokerResponse? response = _cluster.ChannelTo(broker) is { } channel
            ? await channel.SendAsync(request, VersionRange.All, _timeout).WaitAsync(cancellation)
            : null;
        if (response?.Message is null)
        {
            await _cluster.RefreshAsync().WaitAsync(cancellation); // the next attempt needs the broker's address
        }

        return Checked(
            response ?? throw new KafkaException(ErrorCode.BrokerNotAvailable, $"broker {broker} is not available"));
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await Admin.DisposeAsync();
    }

    private static BrokerResponse Checked(BrokerResponse response) =>
        response.Message is null ? throw new KafkaException(response.TransportError, response.Reason) : response;

    /// <summary>The leader of a partition, by the metadata of the moment.</summary>
    internal sealed class Leader(ClusterLink link, TopicPartition partition, CancellationToken cancellation)
    {
        /// <summary>The caller disposes the response.</summary>
        public async Task<BrokerResponse> SendAsync(IApiMessage request, VersionRange versions)
        {
            PartitionView view = link._cluster.View.Find(partition)
                ?? throw new KafkaException(ErrorCode.UnknownTopicOrPartition, $"{partition} does not exist");
            IBrokerChannel channel = link._cluster.ChannelTo(view.LeaderId)
                ?? throw new KafkaException(ErrorCode.LeaderNotAvailable, $"{partition} has no leader");
            return Checked(await channel.SendAsync(request, versions, link._timeout).WaitAsync(cancellation));
        }
    }
}
