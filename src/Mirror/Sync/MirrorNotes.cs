using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Mirror.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The texts that are stored with a mirror in the metadata log, so that every node can show them, and so that
/// another broker can continue the rounds.</summary>
/// <remarks>A note's key is one of the kinds below, mostly followed by a name. For example, the note blocked/orders has
/// the reason why the mirror cannot create the topic orders.</remarks>
internal sealed class MirrorNotes(MirrorsImage image, string mirror)
{
    /// <summary>By topic: the reason why a topic of this cluster keeps the mirror from copying it.</summary>
    public const string Foreign = "foreign/";

    /// <summary>By topic: the reason why the mirror cannot create it, or all of its partitions.</summary>
    public const string Blocked = "blocked/";

    /// <summary>By topic: the configs that are not copied.</summary>
    public const string Configs = "configs/";

    /// <summary>By step of a round: its warning.</summary>
    public const string Warning = "warning/";

    /// <summary>The name of the one warning that is no error.</summary>
    public const string MovedGroups = "moved";

    /// <summary>By hash: an ACL that the mirror has created.</summary>
    public const string Acl = "acl/";

    /// <summary>By hash of a topic or a group: the configs that the mirror has set.</summary>
    public const string Set = "set/";

    /// <summary>By hash: an item that the last plan has named.</summary>
    public const string Plan = "plan/";

    /// <summary>By topic id: the records that a failover has left in the source.</summary>
    public const string Left = "left/";

    /// <summary>Set when all topics were promoted or failed over. The source then has no more influence.</summary>
    public const string Ended = "ended";

    private const int MaxTextLength = 2000;
    private const int NotesPerRequest = 1000;

    private readonly SortedDictionary<string, string> _notes = image.NotesOf(mirror);

    public bool HasEnded => _notes.ContainsKey(Ended);

    /// <summary>The failures of the steps of the last round.</summary>
    public IEnumerable<string> RoundErrors =>
        Of(Warning).Where(note => note.Key != MovedGroups).Select(note => note.Value);

    /// <summary>The notes that need an operator.</summary>
    public IEnumerable<string> Errors => RoundErrors
        .Concat(Of(Foreign).Concat(Of(Blocked)).Select(note => $"Topic {note.Key}: {note.Value}"));

    public static string Hash(string text, int bytes) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, bytes);

    /// <summary>Returns the notes of one kind by their names.</summary>
    public Dictionary<string, string> Of(string kind) => _notes
        .Where(one => one.Key.StartsWith(kind, StringComparison.Ordinal))
        .ToDictionary(one => one.Key[kind.Length..], one => one.Value);

    /// <summary>Makes these the only notes of their kind. Writes only the difference.</summary>
    public async Task ReplaceAsync(MirrorStore store, string kind, IReadOnlyDictionary<string, string> wanted)
    {
        Dictionary<string, string> stored = Of(kind);
        KeyValuePair<string, string?>[] changes =
        [
            .. from one in wanted
               let text = one.Value[..Math.Min(one.Value.Length, MaxTextLength)]
               where stored.GetValueOrDefault(one.Key) != text
               select new KeyValuePair<string, string?>(kind + one.Key, text),
            .. from name in stored.Keys
               where !wanted.ContainsKey(name)
               select new KeyValuePair<string, string?>(kind + name, null),
        ];
        foreach (KeyValuePair<string, string?>[] some in changes.Chunk(NotesPerRequest))
        {
            await store.SetNotesAsync(mirror, some);
        }

        foreach ((string key, string? text) in changes)
        {
            if (text is null)
            {
                _notes.Remove(key);
            }
            else
            {
                _notes[key] = text;
            }
        }
    }
}
