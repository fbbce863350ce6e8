using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Link builders and common lookups for a request under <c>/v3/clusters/{cluster_id}</c>.</summary>
internal sealed class V3Scope(AdminCall call, string clusterId)
{
    public const string Root = "/v3/clusters/{cluster_id}";

    public AdminCall Call => call;

    public string ClusterId => clusterId;

    private string Base => $"/v3/clusters/{clusterId}";

    /// <param name="path">The escaped path relative to the cluster, without a leading slash.</param>
    public Related Related(string path) => new(call.Link($"{Base}/{path}"));

    /// <param name="path">The path relative to the cluster; empty for the cluster itself.</param>
    /// <param name="names">Kind and name of each level below the cluster, for the resource name.</param>
    public V3Metadata Metadata(string path, params ReadOnlySpan<string> names)
    {
        string resource = $"crn:///kafka={clusterId}";
        for (int i = 0; i + 1 < names.Length; i += 2)
        {
            resource += $"/{names[i]}={names[i + 1]}";
        }

        return new V3Metadata(call.Link(path.Length == 0 ? Base : $"{Base}/{path}"), resource);
    }

    /// <summary>Returns one page of items, in key order.</summary>
    public AdminResponse List<TItem, TView>(
        string kind, IEnumerable<TItem> items, Func<TItem, string> key, Func<TItem, TView> view,
        JsonTypeInfo<V3List<TView>> type)
    {
        (IReadOnlyList<TItem> page, string? next) = new PageQuery(call).Cut(items, key);
        string self = call.Link(call.Http.Request.Path + call.Http.Request.QueryString);
        return AdminResponse.Ok(
            new V3List<TView>(kind, new V3ListMetadata(self, next), new MappedList<TItem, TView>(page, view)), type);
    }

    /// <summary>Returns the topic named in the path.</summary>
    /// <exception cref="AdminHttpException">The topic does not exist, or has another id than the request's
    /// <see cref="AdminQuery.TopicId"/>.</exception>
    public TopicImage Topic(MetadataImage image)
    {
        string name = call.Route("topic_name");
        if (!image.Topics.TryGet(name, out TopicImage? topic))
        {
            throw AdminHttpException.NoTopic(name);
        }

        return call.Query(AdminQuery.TopicId.Name) is { } id && id != topic.Id.ToString()
            ? throw AdminHttpException.Of(
                ErrorCode.UnknownTopicId, $"The topic {name} was deleted and created again, so it has another id now")
            : topic;
    }

    /// <summary>Returns the partition named in the path.</summary>
    public PartitionRegistration Partition(TopicImage topic) =>
        topic.Partitions.GetValueOrDefault(call.RouteInt("partition_id"))
            ?? throw AdminHttpException.NoPartition(topic, call.RouteInt("partition_id"));

    public static string Escape(string segment) => AdminPath.Escape(segment);

    /// <summary>Pads a number so that text order equals numeric order.</summary>
    public static string Sortable(int number) => number.ToString("D10", CultureInfo.InvariantCulture);
}
