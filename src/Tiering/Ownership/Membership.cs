using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>The facts from a broker's metadata that go into a token of <see cref="StoreTenure"/>, and by which it
/// judges a token.</summary>
/// <param name="Epoch">The offset of the broker's registration.</param>
/// <param name="Incarnations">The random ids of the processes of all registered brokers.</param>
internal sealed record Membership(string Incarnation, long Epoch, long MetadataEnd, IReadOnlyList<string> Incarnations)
{
    /// <summary>Returns null if the image lacks the registration of this process.</summary>
    public static Membership? In(MetadataImage image, int brokerId, Uuid incarnation) =>
        image.Cluster.Broker(brokerId) is { } own && own.IncarnationId == incarnation
            ? new Membership(
                $"{incarnation}", own.Epoch, image.Provenance.EndOffset,
                [.. image.Cluster.Brokers.Values.Select(static broker => $"{broker.IncarnationId}")])
            : null;

    /// <summary>Tests that a token names this process. Only its own cluster can have written such a token.</summary>
    public bool IsNamedBy(OwnerToken? token) => token?.Incarnations.Contains(Incarnation) == true;
}
