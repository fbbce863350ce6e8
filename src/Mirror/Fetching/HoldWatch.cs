using KRaftSharp.Mirror.State;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>Releases the topics that a <c>Promotion</c> has held for more than 15 seconds.</summary>
/// <remarks>Under a hold the leaders copy nothing. If the promotion's node has died, nobody else would end the hold,
/// and the mirror would stand still.</remarks>
internal sealed class HoldWatch(CopyOwner mirror, MirrorServices services)
{
    private const int MaxHoldMs = 15_000;

    private Dictionary<long, long> _seenAtMs = [];

    /// <exception cref="MirrorException">The controller cannot be reached.</exception>
    public async Task CheckAsync()
    {
        ILookup<long, CopiedTopic> holds = services.Image.Mirrors.Topics.Values
            .Where(copy => copy.Phase == CopyPhase.Held && copy.Owner == mirror).ToLookup(static copy => copy.Hold);
        long nowMs = services.NowMs;
        _seenAtMs = holds.ToDictionary(static hold => hold.Key, hold => _seenAtMs.GetValueOrDefault(hold.Key, nowMs));
        foreach (IGrouping<long, CopiedTopic> hold in holds.Where(hold => nowMs - _seenAtMs[hold.Key] >= MaxHoldMs))
        {
            await services.Store.MoveAsync(
                MirrorChange.Release, mirror, hold.Select(static copy => copy.TopicId), hold.Key);
        }
    }
}
