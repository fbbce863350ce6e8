using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Mirror.State;

/// <summary>The services that the mirrors and restores of a node share.</summary>
internal sealed record MirrorServices(
    MirrorStore Store, BrokerConnections Peers, TimeProvider Time, ILogger Logger, MirrorSourceFactory? Sources,
    ConditionBoard Conditions)
{
    public MetadataImage Image => Peers.Image;

    public long NowMs => Time.MonotonicMs();

    /// <exception cref="MirrorException">There is no such mirror.</exception>
    public MirrorDefinition Find(string mirror) => Image.Mirrors.Definitions.GetValueOrDefault(mirror)
        ?? throw new MirrorException(ErrorCode.ResourceNotFound, $"There is no mirror '{mirror}'.");

    /// <summary>Returns the topics of a mirror or a restore, sorted by name.</summary>
    public List<TopicCopy> TopicsOf(CopyOwner owner)
    {
        MetadataImage image = Image;
        return
        [
            .. image.Mirrors.Topics.Values
                .Where(copy => copy.Owner == owner && image.Topics.ById.ContainsKey(copy.TopicId))
                .Select(copy => new TopicCopy(image.Topics.ById[copy.TopicId], copy))
                .OrderBy(static one => one.Topic.Name, StringComparer.Ordinal),
        ];
    }

    /// <exception cref="MirrorException">This node has no connections to other clusters.</exception>
    public async Task<SourceCluster> OpenSourceAsync(MirrorDefinition mirror)
    {
        await Peers.OtherThread;
        IMirrorSource source = Sources?.Invoke(mirror, Image.Mirrors.LoginOf(mirror.Name))
            ?? throw new MirrorException(ErrorCode.UnsupportedVersion, "This node cannot connect to a source.");
        return new SourceCluster(source, mirror, Time);
    }
}
