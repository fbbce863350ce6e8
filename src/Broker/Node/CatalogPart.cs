using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Tiering.Catalog;

namespace KRaftSharp.Broker.Node;

/// <summary>Assembles the catalog of remote segments.</summary>
internal static class CatalogPart
{
    public static RemoteCatalog Create(NodeCore core) => new(new CatalogServices
    {
        BrokerId = core.Config.NodeId,
        Options = CatalogOptions.From(core.Config),
        Peers = core.Peers,
        Storage = core.Environment.Storage,
        Directory = core.Config.MetadataDirectory,
        Time = core.Environment.Time,
        Logger = core.Environment.Loggers.CreateLogger("kraftsharp.tiering"),
        OnFatalError = core.Environment.OnFatalError,
    });
}
