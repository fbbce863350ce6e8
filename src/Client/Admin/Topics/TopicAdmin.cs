using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Creates, lists, describes, grows and deletes topics.</summary>
public sealed class TopicAdmin
{
    private readonly AdminCalls _calls;

    internal TopicAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Creates a topic; returns when the controller has committed it.</summary>
    /// <exception cref="KafkaException">The topic exists or is invalid, or no broker responded.</exception>
    public Task<CreatedTopic> CreateAsync(
        NewTopic topic, bool validateOnly = false, CancellationToken cancellation = default) =>
        CreateAsync([topic], validateOnly, cancellation).SingleValueAsync();

    /// <summary>Creates topics and returns a result for each name. A rejected topic does not throw: check its result,
    /// or call <see cref="AdminResultExtensions.ThrowIfAnyFailed"/>.</summary>
    public Task<IReadOnlyDictionary<string, Outcome<CreatedTopic>>> CreateAsync(
        IEnumerable<NewTopic> topics, bool validateOnly = false, CancellationToken cancellation = default) =>
        new TopicCreationCall(_calls, validateOnly).RunAsync(topics.ToDictionary(topic => topic.Name), cancellation);

    /// <exception cref="KafkaException">The topic does not exist, or no broker responded.</exception>
    public Task DeleteAsync(string name, CancellationToken cancellation = default) =>
        DeleteEachAsync([name], cancellation).SingleValueAsync();

    /// <summary>Deletes topics and their records. Returns a result for each name.</summary>
    public Task<IReadOnlyDictionary<string, Outcome>> DeleteAsync(
        IEnumerable<string> names, CancellationToken cancellation = default) =>
        DeleteEachAsync(names, cancellation).WithoutValuesAsync();

    /// <summary>Increases a topic's partition count to <paramref name="count"/>.</summary>
    /// <exception cref="KafkaException">The count is not an increase, the topic does not exist, or no broker
    /// responded.</exception>
    public Task CreatePartitionsAsync(string name, int count, CancellationToken cancellation = default) =>
        CreatePartitionsEachAsync([new NewPartitions(name, count)], false, null, cancellation).SingleValueAsync();

    /// <summary>Increases partition counts. Returns a result for each topic name.</summary>
    public Task<IReadOnlyDictionary<string, Outcome>> CreatePartitionsAsync(
        IEnumerable<NewPartitions> topics, bool validateOnly = false, CancellationToken cancellation = default) =>
        CreatePartitionsEachAsync(topics, validateOnly, null, cancellation).WithoutValuesAsync();

    /// <summary>Increases partition counts, also of the internal topics, for which the controller otherwise rejects
    /// that. It is for a tool that asks its user for consent.</summary>
    internal Task<IReadOnlyDictionary<string, Outcome>> CreatePartitionsWithConsentAsync(
        IEnumerable<NewPartitions> topics, bool validateOnly, CancellationToken cancellation) =>
        CreatePartitionsEachAsync(topics, validateOnly, OwnMessages.GrowthConsent.ToFields(true), cancellation)
            .WithoutValuesAsync();

    /// <summary>Lists the topics, sorted by name. Internal topics are excluded by default.</summary>
    public Task<IReadOnlyList<TopicView>> ListAsync(
        bool includeInternal = false, CancellationToken cancellation = default) =>
        _calls.AnyAsync<MetadataResponse, IReadOnlyList<TopicView>>(
            new MetadataRequest { Topics = null, AllowAutoTopicCreation = false },
            response => Outcome.Of<IReadOnlyList<TopicView>>(
                response.ErrorCode, null,
                [.. TopicRequests.View(response).Where(topic => includeInternal || !topic.IsInternal).OrderBy(
                    topic => topic.Name, StringComparer.Ordinal)]),
            cancellation);

    /// <exception cref="KafkaException">The topic does not exist.</exception>
    public Task<TopicView> DescribeAsync(string name, CancellationToken cancellation = default) =>
        DescribeAsync([name], cancellation).SingleValueAsync();

    /// <summary>Describes topics and their partitions. Returns a result for each name.</summary>
    public Task<IReadOnlyDictionary<string, Outcome<TopicView>>> DescribeAsync(
        IEnumerable<string> names, CancellationToken cancellation = default) => _calls.EachAsync(
            names,
            new ItemCall<string, TopicView, MetadataResponse>(
                new AnyRoute<string>(),
                requested => new MetadataRequest
                {
                    Topics = [.. requested.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name })],
                    AllowAutoTopicCreation = false,
                },
                (response, _) => TopicRequests.View(response).Select(
                    topic => (topic.Name, Outcome.Of(topic.Error, null, topic))))
            {
                // A topic that was only just created may not be known to every broker yet.
                CanRetry = (error, attempt) => AdminCalls.CanRetry(error)
                    || (error == ErrorCode.UnknownTopicOrPartition && attempt < 3),
            },
            cancellation);

    /// <summary>Describes topics, including the eligible leaders of their partitions (KIP-966).</summary>
    /// <remarks>Fetches all pages. With a broker before 3.8, the eligible leaders are empty.</remarks>
    public Task<IReadOnlyDictionary<string, Outcome<TopicDescription>>> DescribePartitionsAsync(
        IEnumerable<string> names, CancellationToken cancellation = default) =>
        DescribePagesAsync(names, pageSize: null, cancellation);

    /// <summary>Returns a single Metadata response, so that its topics and its cluster id are sure to come from the
    /// same cluster.</summary>
    /// <param name="names">Null for all topics.</param>
    /// <param name="withRights">True to ask for the allowed operations on each topic (KIP-430).</param>
    internal Task<MetadataResponse> MetadataAsync(
        IEnumerable<string>? names, bool withRights, CancellationToken cancellation) =>
        _calls.AnyAsync<MetadataResponse, MetadataResponse>(
            new MetadataRequest
            {
                Topics = names?.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name }).ToList(),
                AllowAutoTopicCreation = false,
                IncludeTopicAuthorizedOperations = withRights,
                UnknownTags = OwnMessages.CopyOrigin.ToFields(true),
            },
            response => Outcome.Of(response.ErrorCode, null, response), cancellation);

    /// <summary>Makes a broker with <c>auto.create.topics.enable</c> create a topic that does not exist.</summary>
    internal Task AutoCreateAsync(string name, CancellationToken cancellation) =>
        _calls.AnyAsync<MetadataResponse, bool>(
            new MetadataRequest { Topics = [new() { Name = name }], AllowAutoTopicCreation = true },
            response => response.Topics.Exists(topic => topic.ErrorCode == ErrorCode.InvalidTopic)
                ? Items.Done(ErrorCode.InvalidTopic, $"the topic name '{name}' is not valid")
                : Items.Done(response.ErrorCode),
            cancellation);

    internal async Task<IReadOnlyDictionary<string, Outcome<TopicDescription>>> DescribePagesAsync(
        IEnumerable<string> names, int? pageSize, CancellationToken cancellation = default)
    {
        DescribeTopicPartitionsRequest request = new()
        {
            Topics = [.. names.Distinct().Order(StringComparer.Ordinal).Select(
                name => new DescribeTopicPartitionsRequest.TopicRequest { Name = name })],
        };
        Dictionary<string, Outcome<TopicDescription>> found = new(StringComparer.Ordinal);
        try
        {
            do
            {
                request.ResponsePartitionLimit = pageSize ?? request.ResponsePartitionLimit;
                DescribeTopicPartitionsResponse page = await _calls.AnyAsync<
                    DescribeTopicPartitionsResponse, DescribeTopicPartitionsResponse>(
                    request, Outcome.Of, cancellation).NoContext();
                TopicRequests.AddPage(found, page);
                request = TopicRequests.Next(request, page);
            }
            while (request.Cursor is not null);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            var described = await DescribeAsync(request.Topics.Select(topic => topic.Name), cancellation).NoContext();
            return described.ToDictionary(
                topic => topic.Key,
                topic => topic.Value.IsOk
                    ? Outcome.Of(TopicRequests.Description(topic.Value.Value))
                    : Outcome.Failed<TopicDescription>(topic.Value.Error, topic.Value.Message));
        }

        return found;
    }

    private Task<IReadOnlyDictionary<string, Outcome<bool>>> DeleteEachAsync(
        IEnumerable<string> names, CancellationToken cancellation) => _calls.EachAsync(
            names,
            new ItemCall<string, bool, DeleteTopicsResponse>(
                new AnyRoute<string>(),
                requested => new DeleteTopicsRequest
                {
                    TimeoutMs = _calls.TimeoutMs,
                    Topics = [.. requested.Select(name => new DeleteTopicsRequest.DeleteTopicState { Name = name })],
                },
                (response, _) => response.Responses.Select(
                    topic => (topic.Name ?? "", Items.Done(topic.ErrorCode, topic.ErrorMessage))))
            {
                OlderRequest = all => new DeleteTopicsRequest { TimeoutMs = _calls.TimeoutMs, TopicNames = [.. all] },
            },
            cancellation);

    private Task<IReadOnlyDictionary<string, Outcome<bool>>> CreatePartitionsEachAsync(
        IEnumerable<NewPartitions> topics, bool validateOnly, TaggedFields? consent, CancellationToken cancellation)
    {
        Dictionary<string, NewPartitions> wanted = topics.ToDictionary(topic => topic.Topic);
        return _calls.EachAsync(
            wanted.Keys,
            new ItemCall<string, bool, CreatePartitionsResponse>(
                new AnyRoute<string>(),
                names => new CreatePartitionsRequest
                {
                    TimeoutMs = _calls.TimeoutMs,
                    ValidateOnly = validateOnly,
                    Topics = [.. names.Select(name => TopicRequests.Growth(wanted[name]))],
                    UnknownTags = consent,
                },
                (response, _) => response.Results.Select(
                    topic => (topic.Name, Items.Done(topic.ErrorCode, topic.ErrorMessage)))),
            cancellation);
    }
}
