using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>A mirror without its login.</summary>
/// <param name="Id">Differs for a later mirror of the same name.</param>
/// <param name="Servers">The source's bootstrap servers, as HOST:PORT with commas between them.</param>
public sealed record MirrorDefinition(string Name, Uuid Id, string Servers, string SourceClusterId)
{
    /// <summary>The regular expression for the topics to copy; null for all.</summary>
    public string? TopicPattern { get; init; }

    public bool CopiesAcls { get; init; }

    /// <summary>The number of changes since the creation. It also shows the nodes that the login is new.</summary>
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
