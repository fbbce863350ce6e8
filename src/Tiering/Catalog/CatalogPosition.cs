namespace KRaftSharp.Tiering.Catalog;

/// <summary>The place up to which a node has read a partition of the catalog's topic.</summary>
/// <param name="Offset">The next offset to read.</param>
/// <param name="Epoch">The leader epoch of the last batch, or -1. The leader checks that its log continues it.</param>
/// <param name="HasGap">True if earlier records were deleted before they were read, or were unreadable.</param>
internal sealed record CatalogPosition(long Offset, int Epoch, bool HasGap)
{
    public static CatalogPosition Start { get; } = new(0, -1, HasGap: false);
}
