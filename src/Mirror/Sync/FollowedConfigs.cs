using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using TieredTopics = KRaftSharp.Quorum.Configs.TieredTopics;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Tells the configs that a mirror has copied from the configs that an operator has set in this cluster, which
/// the mirror never undoes.</summary>
/// <remarks>Say a copy has a retention of 7 days, and the source now has 3. If the mirror has set the 7 days, it must
/// follow the source. If an operator has set them, they must stay. The config does not show who set it, so the mirror
/// stores a note for each topic and group, with the hashes of the values that it has set.</remarks>
/// <param name="notes">The notes of the kind <see cref="MirrorNotes.Set"/>. <see cref="Follow"/> changes them.</param>
/// <param name="current">Returns the configs that are set here.</param>
internal sealed class FollowedConfigs(
    Dictionary<string, string> notes, Func<ConfigResource, IReadOnlyDictionary<string, string>> current)
{
    /// <summary>The notes to store before the changes, so that a kill leaves no value without its note.</summary>
    public Dictionary<string, string> Notes => notes;

    /// <summary>Returns the configs that were decided in this cluster.</summary>
    public Dictionary<string, string> OwnOf(ConfigResource resource)
    {
        string[]? made = notes.GetValueOrDefault(KeyOf(resource))?.Split(' ');
        return current(resource).Where(one => !(made?.Contains(HashOf(one)) ?? WasFollowed(one.Key))).ToDictionary();

        // Release 0.2 wrote no notes.
        bool WasFollowed(string key) =>
            resource.Type == ConfigResourceType.Topic && !CopiedConfigs.IsOwn(key) && !CopiedConfigs.IsTiering(key);
    }

    /// <summary>Returns the changes that make the other configs equal to those of the source.</summary>
    public List<ConfigChange> Follow(ConfigResource resource, IReadOnlyDictionary<string, string> source)
    {
        // A copy takes remote.storage.enable from the source only when it is created. To turn it off later would delete
        // the records in the store.
        Dictionary<string, string> own = OwnOf(resource);
        var wanted = source.Where(one => one.Key != TieredTopics.EnableKey && !own.ContainsKey(one.Key)).ToDictionary();
        var made = current(resource).Except(own).ToDictionary();
        notes.Remove(KeyOf(resource));
        if (wanted.Count + made.Count > 0 || resource.Type == ConfigResourceType.Topic)
        {
            notes[KeyOf(resource)] =
                string.Join(' ', wanted.Union(made).Select(HashOf).Order(StringComparer.Ordinal).DefaultIfEmpty("-"));
        }

        return
        [
            .. wanted.Except(made).Select(one => ConfigChange.Set(one.Key, one.Value)),
            .. made.Keys.Except(wanted.Keys).Select(ConfigChange.Delete),
        ];
    }

    // The id of a group can be any text.
    private static string KeyOf(ConfigResource resource) =>
        MirrorNotes.Hash($"{(int)resource.Type} {resource.Name}", 12);

    private static string HashOf(KeyValuePair<string, string> config) =>
        MirrorNotes.Hash($"{config.Key}={config.Value}", 5);
}
