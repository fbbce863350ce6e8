using KRaftSharp.Broker.Mirroring.State;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Operations;
using GroupOffsets = System.Collections.Generic.Dictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>;
using SourceTopic = KRaftSharp.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KRaftSharp.Server.Mirroring.Source;

/// <summary>Reads a source. This is the only user of its admin client, so that nothing can change the source.</summary>
/// <remarks>All calls throw <see cref="MirrorException"/>, without secrets.</remarks>
internal sealed class SourceReader(SourceOptions options, TimeSpan? timeout = null) : IAsyncDisposable
{
    private const int TopicsPerRequest = 500;
    private const int ParallelGroups = 32;

    private readonly KafkaAdmin _admin =
        KafkaAdmin.Create(options.Client with { ApiTimeout = timeout ?? options.Client.ApiTimeout });

    /// <summary>The addresses without the schemes, slashes and spaces that the client allows.</summary>
    public string Servers => string.Join(',', options.Client.ParseBootstrap());

    /// <summary>Returns the cluster id and the topics from one response.</summary>
    /// <param name="names">Null for all topics.</param>
    public Task<MetadataResponse> DescribeAsync(IEnumerable<string>? names, CancellationToken cancellation) =>
        CallAsync("reach the source", _admin.Topics.MetadataAsync(names, withRights: false, cancellation));

    /// <summary>Like <see cref="DescribeAsync"/>, with the rights on each topic if the source reports them (KIP-430).
    /// </summary>
    public async Task<MetadataResponse> DescribeRightsAsync(CancellationToken cancellation)
    {
        try
        {
            return await CallAsync("log in to the source", _admin.Topics.MetadataAsync(null, true, cancellation));
        }
        catch (MirrorException error) when (error.Error == ErrorCode.UnsupportedVersion)
        {
            return await DescribeAsync(null, cancellation);
        }
    }

    /// <summary>Returns the right that the login lacks for a topic of <see cref="DescribeRightsAsync"/>, or null.
    /// </summary>
    public static string? FindMissingRight(SourceTopic topic)
    {
        // Each listed topic allows DESCRIBE, so a source that leaves it out reports no rights.
        return (Allows(AclOperation.Describe), Allows(AclOperation.Read), Allows(AclOperation.DescribeConfigs)) switch
        {
            (true, false, false) => "READ and DESCRIBE_CONFIGS",
            (true, false, true) => "READ",
            (true, true, false) => "DESCRIBE_CONFIGS",
            _ => null,
        };

        bool Allows(AclOperation operation) => (topic.TopicAuthorizedOperations & (1 << (int)operation)) != 0;
    }

    /// <summary>Returns the configs to copy, or the error, for each topic.</summary>
    public async Task<Dictionary<string, Outcome<CopiedConfigs>>> ConfigsAsync(
        IEnumerable<string> topics, CancellationToken cancellation)
    {
        Dictionary<string, Outcome<CopiedConfigs>> configs = [];
        foreach (ConfigResource[] some in topics.Select(ConfigResource.Topic).Chunk(TopicsPerRequest))
        {
            foreach ((ConfigResource topic, Outcome<IReadOnlyList<ConfigEntry>> result) in
                await _admin.Configs.DescribeAsync(some, new ConfigDetail(), cancellation))
            {
                if (result.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut
                    or ErrorCode.SaslAuthenticationFailed)
                {
                    throw ErrorOf("read the source's configs", result.Error, result.Text);
                }

                configs[topic.Name] = result.IsOk
                    ? Outcome.Of(CopiedConfigs.Of(result.Value))
                    : Outcome.Failed<CopiedConfigs>(result.Error, options.Hide(result.Text));
            }
        }

        return configs;
    }

    /// <summary>Returns the offsets in the selected topics, or the error, for each group.</summary>
    /// <param name="isStable">True to wait for the offsets of open transactions (KIP-447).</param>
    public async Task<Dictionary<string, Outcome<GroupOffsets>>> OffsetsAsync(
        Func<string, bool> selects, bool isStable, CancellationToken cancellation)
    {
        // Only listed groups are looked up: the search for a coordinator would create the source's offsets topic.
        IReadOnlyList<GroupListing> groups =
            await CallAsync("list the source's groups", _admin.Groups.ListAsync(cancellation: cancellation));
        Dictionary<string, Outcome<GroupOffsets>> offsets = [];
        foreach (string[] ids in groups.Where(CopiedOffsets.IsCopied).Select(one => one.Id).Chunk(ParallelGroups))
        {
            var results = await Task.WhenAll(ids.Select(id => OffsetsAsync(id, selects, isStable, cancellation)));
            foreach ((string id, var result) in ids.Zip(results))
            {
                offsets[id] = result;
            }
        }

        return offsets;
    }

    public Task<IReadOnlyList<AclBinding>> AclsAsync(AclFilter filter, CancellationToken cancellation) =>
        CallAsync("read the source's ACLs", _admin.Acls.DescribeAsync(filter, cancellation));

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        options.Dispose();
    }

    private async Task<Outcome<GroupOffsets>> OffsetsAsync(
        string group, Func<string, bool> selects, bool isStable, CancellationToken cancellation)
    {
        try
        {
            // The open transactions of other topics must not delay this.
            var offsets = (await _admin.Groups.ListOffsetsAsync(group, cancellation: cancellation))
                .Where(one => selects(one.Key.Topic)).ToDictionary();
            return Outcome.Of(
                isStable && offsets.Count > 0 ? await StableAsync(group, offsets, cancellation) : offsets);
        }
        catch (KafkaException error)
        {
            return Outcome.Failed<GroupOffsets>(error.Code, options.Hide(error.Message));
        }
    }

    private async Task<GroupOffsets> StableAsync(
        string group, GroupOffsets offsets, CancellationToken cancellation)
    {
        try
        {
            return new(await _admin.Groups.ListOffsetsAsync(group, offsets.Keys, requireStable: true, cancellation));
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return offsets;
        }
    }

    private async Task<T> CallAsync<T>(string purpose, Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (KafkaException error)
        {
            throw ErrorOf(purpose, error.Code, error.Message);
        }
    }

    private MirrorException ErrorOf(string purpose, ErrorCode error, string message) => new(
        error,
        $"Cannot {purpose} ({options.Client.BootstrapServers}): {options.Hide(message).TrimEnd('.')} "
        + $"({ErrorCodes.KafkaName(error)})");
}
