using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>A mirror's definition without the credentials for its source, which are stored under other keys.</summary>
/// <param name="Id">Differs for a later mirror of the same name.</param>
/// <param name="Servers">The source's bootstrap servers, as HOST:PORT with commas between them.</param>
public sealed record MirrorDefinition(string Name, Uuid Id, string Servers, string SourceClusterId)
{
    /// <summary>The regular expression for the topics to copy; null for all.</summary>
    public string? TopicPattern { get; init; }

    public bool CopiesAcls { get; init; }

    /// <summary>The number of changes since the mirror's creation. A change of only the credentials raises it too, so
    /// that the nodes notice them.</summary>
    public int Revision { get; init; }

    /// <summary>The time of the source's bootstrap, if the source told it when the mirror was created.</summary>
    public long? SourceFoundedMs { get; init; }

    public static MirrorDefinition From(string name, MirrorData data) =>
        new(name, data.Id, data.Servers, data.SourceClusterId)
        {
            TopicPattern = data.TopicPattern,
            CopiesAcls = data.CopiesAcls,
            Revision = data.Revision,
            SourceFoundedMs = data.SourceFoundedMs == 0 ? null : data.SourceFoundedMs,
        };

    public MirrorData ToData() => new()
    {
        Id = Id,
        Servers = Servers,
        SourceClusterId = SourceClusterId,
        TopicPattern = TopicPattern,
        CopiesAcls = CopiesAcls,
        Revision = Revision,
        SourceFoundedMs = SourceFoundedMs ?? 0,
    };
}
