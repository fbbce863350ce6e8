using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Sources;

/// <summary>Reads the metadata of a source from any of its brokers. For one caller at a time, but any thread may
/// open channels.</summary>
internal sealed class SourceCluster(IMirrorSource source, MirrorDefinition mirror, TimeProvider time) : IDisposable
{
    private readonly List<PeerEndpoint> _servers =
    [
        .. from server in mirror.Servers.Split(',')
           let address = AddressText.TryParseHostPort(server)
           where address is not null
           select new PeerEndpoint(-1, address.Value.Host, address.Value.Port),
    ];

    private List<PeerEndpoint> _brokers = [];
    private SourceChannel? _channel;
    private int _turn;

    /// <summary>The cause for which the last <see cref="DescribeAsync"/> returned null.</summary>
    public SourceError Error { get; private set; } = new("The mirror has no valid address of its source.");

    public SourceChannel Open(PeerEndpoint broker) => new(source, mirror, broker, time);

    /// <summary>Tries the last broker, then the other known ones, and then the mirror's own addresses.</summary>
    public async Task<SourceMetadata?> DescribeAsync(IReadOnlyCollection<string> topics)
    {
        if (_channel is not null && await _channel.DescribeAsync(topics) is { } again)
        {
            return Remember(new SourceMetadata(again));
        }

        Rotate();
        SourceError? first = null;
        int skipped = _turn % Math.Max(1, _brokers.Count);
        foreach (PeerEndpoint broker in _brokers.Skip(skipped).Concat(_brokers.Take(skipped)).Concat(_servers)
            .DistinctBy(static one => $"{one.Host}:{one.Port}"))
        {
            SourceChannel channel = _channel = Open(broker);
            if (await channel.ConnectAsync() && await channel.DescribeAsync(topics) is { } response)
            {
                return Remember(new SourceMetadata(response));
            }

            first = first is null || channel.Error!.NeedsOperator ? channel.Error : first;
            Rotate();
        }

        Error = first ?? Error;
        return null;
    }

    /// <summary>Asks another broker next. One that has lost its controller responds with old metadata for ever.
    /// </summary>
    public void Rotate()
    {
        if (_channel is { } channel)
        {
            _turn = _brokers.FindIndex(one => one.Host == channel.Target.Host && one.Port == channel.Target.Port) + 1;
            channel.Dispose();
            _channel = null;
        }
    }

    public void Dispose()
    {
        Rotate();
        source.Dispose();
    }

    private SourceMetadata Remember(SourceMetadata metadata)
    {
        _brokers = [.. metadata.Brokers.Values.OrderBy(static broker => broker.NodeId)];
        return metadata;
    }
}
