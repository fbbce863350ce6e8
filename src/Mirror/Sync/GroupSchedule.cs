using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Chooses the groups whose offsets and configs a round of <see cref="MirrorSync"/> reads from the source. For
/// one round at a time.</summary>
/// <remarks>An old cluster can have 5,000 groups, of which 20 run. To read them all every two seconds would load the
/// source for nothing. So a round reads all active groups, the 50 idle groups that have changed last, and the share of
/// the other groups that <see cref="Rotation"/> makes due. Each group's offsets are thus read at least about once a
/// minute. A <see cref="GroupActivity"/> says whether a group is idle. See docs/internals/mirror.md.</remarks>
internal sealed class GroupSchedule
{
    // So many of the idle groups, those that have changed last, are read in each round.
    private const int RecentGroups = 50;

    // The minutes within which the configs of a group without members are read again. That can be rare, because they
    // are the largest part of a group's data, and have no effect without members.
    private const int IdleConfigMinutes = 4;

    private readonly Dictionary<string, GroupActivity> _groups = [];
    private HashSet<Uuid> _topics = [];

    public IEnumerable<string> Moved => _groups.Values.Select(one => one.Moved).OfType<string>();

    /// <summary>Returns the groups to read. They stay due until a round has finished them.</summary>
    /// <param name="topics">The ids of the copies whose offsets count.</param>
    public List<GroupActivity> Choose(
        List<GroupListing> there, List<GroupListing> here, HashSet<Uuid> topics, Rotation rotation)
    {
        var (theirs, ours) = (there.ToDictionary(one => one.Id), here.ToDictionary(one => one.Id));
        bool hasOtherTopics = !_topics.SetEquals(topics);
        _topics = topics;
        foreach (string id in theirs.Keys.Concat(ours.Keys).Where(id => !_groups.ContainsKey(id)))
        {
            _groups[id] = new(id) { ChangedIn = rotation.Round ?? 0 };
        }

        foreach (GroupActivity group in _groups.Values)
        {
            group.NoteListings(theirs.GetValueOrDefault(group.Id), ours.GetValueOrDefault(group.Id));
            group.HasOffsets &= !rotation.IsDue(group.Id, _groups.Count);
            group.HasConfigs &= !rotation.IsDue(group.Id, _groups.Count, group.HasMembers ? 1 : IdleConfigMinutes);
            if (group is { There: null, Here: null })
            {
                _groups.Remove(group.Id);
            }
            else if (hasOtherTopics)
            {
                group.NoteOtherTopics();
            }
        }

        List<GroupActivity> due =
        [
            .. _groups.Values.Where(one => !one.IsIdle),
            .. _groups.Values.Where(one => one.IsIdle).OrderByDescending(one => one.ChangedIn).Take(RecentGroups),
        ];
        due.ForEach(one => one.HasOffsets = false);
        return due;
    }
}
