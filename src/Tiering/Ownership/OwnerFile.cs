using System.Text;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>A broker's last knowledge of the owner of its store. <c>StoreTenure</c> explains the tokens, and
/// <c>CatalogProgress</c> the progress.</summary>
/// <param name="IsRefused">True if it has found another cluster's token, and none of its own since.</param>
/// <param name="Tokens">The last token of its cluster, and the token that it was about to write.</param>
/// <param name="Progress">The highest progress that its cluster has shown in the store, or was about to show.</param>
/// <param name="Incarnation">The id of the broker's process at that time, if the last token named it.</param>
internal sealed record Recollection(
    bool IsRefused, IReadOnlyList<OwnerToken> Tokens, long Progress = 0, string? Incarnation = null)
{
    public static Recollection None { get; } = new(false, []);

    public static Recollection Refused { get; } = new(true, []);

    public bool Has(OwnerToken token) => Tokens.Any(known => known.Name == token.Name);

    /// <summary>True if the store is as the broker last saw it, or has only been renewed by brokers that knew its
    /// process of that time.</summary>
    /// <remarks>The progress alone proves nothing, because a clone can have made as much in another store.</remarks>
    public bool Covers(OwnerToken token, long progress) =>
        progress <= Progress && (Has(token) || token.Incarnations.Contains(Incarnation));
}

/// <summary>The file that keeps a broker's <see cref="Recollection"/> over a restart. Thread-safe.</summary>
/// <remarks>The metadata and the catalog decide all ordinary cases, so no failure of the file stops anything.
/// </remarks>
/// <param name="place">The store and its prefix. What the file says of another place does not count.</param>
internal sealed class OwnerFile(IStorage storage, string directory, string place)
{
    public const string Name = "kraftsharp-remote-owner";

    private const string RefusedLine = "refused";
    private const string NamedLine = "named ";

    private readonly Lock _lock = new();
    private readonly string _path = $"{directory}/{Name}";
    private volatile Recollection? _current;
    private string? _saved;
    private bool _isClosed;

    public async Task<Recollection> ReadAsync()
    {
        if (_current is null)
        {
            await AccessAsync(Load);
        }

        return _current ??= Recollection.None;
    }

    /// <summary>Changes the recollection and flushes the file. It must outlast a power loss in which the catalog loses
    /// its last records.</summary>
    public async Task ChangeAsync(Func<Recollection, Recollection> change)
    {
        await ReadAsync();
        await AccessAsync(() =>
        {
            Recollection now = _current = change(_current!);
            IEnumerable<string> lines = now.IsRefused
                ? [RefusedLine]
                : [.. now.Tokens.Select(static token => token.Name), $"{now.Progress}", NamedLine + now.Incarnation];
            string text = $"{place}\n{string.Join('\n', lines)}\n";
            if (text != _saved)
            {
                storage.WriteAtomically(_path, Encoding.UTF8.GetBytes(text));
                _saved = text;
            }
        });
    }

    /// <summary>Completes when no disk access follows.</summary>
    public Task CloseAsync() => AccessAsync(() => _isClosed = true);

    private static string? IncarnationIn(string line) =>
        line != NamedLine && line.StartsWith(NamedLine, StringComparison.Ordinal) ? line[NamedLine.Length..] : null;

    private void Load()
    {
        if (storage.FileExists(_path)
            && Encoding.UTF8.GetString(storage.ReadAllBytes(_path)).Split('\n') is [var first, .. var lines]
            && first == place)
        {
            _current = new Recollection(
                lines.Contains(RefusedLine), [.. lines.Select(OwnerToken.Named).OfType<OwnerToken>()],
                lines.Max(OwnerToken.NumberIn) ?? 0, lines.Select(IncarnationIn).Max());
        }
    }

    private Task AccessAsync(Action access) => storage.RunFlushesAsync(() =>
    {
        lock (_lock)
        {
            try
            {
                if (!_isClosed)
                {
                    access();
                }
            }
            catch (StorageException)
            {
                // Ignore the error: the health already reports a full or failed disk, and the next round writes again.
            }
        }
    });
}
