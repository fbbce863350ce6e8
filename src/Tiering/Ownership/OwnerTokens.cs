using System.Globalization;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>Reads and writes the objects of <c>StoreTenure</c> in a store: the tokens, of which only the newest counts,
/// and a small notice for each upload that has begun since that token. Thread-safe.</summary>
/// <remarks>Each is an object of its own. So none needs a conditional write or replaces another, and a write that
/// lands late changes nothing.</remarks>
internal sealed class OwnerTokens(IObjectStore store, OwnObjects own)
{
    private const int MaxBytes = 1 << 20;
    private const string Notice = "upload";

    private volatile OwnerToken? _known;

    public async Task<TokenListing> ListAsync(CancellationToken cancellation)
    {
        List<ObjectEntry> entries = [];
        (List<string> spent, long progress) = ([], 0);
        await foreach (ObjectEntry entry in store.ListAsync(own.Tokens, cancellation))
        {
            if (own.TokenOf(entry.Key) is not null)
            {
                entries.Add(entry);
            }
            else if (entry.Key[own.Tokens.Length..].Split('.') is [Notice, var number, _]
                && OwnerToken.NumberIn(number) is { } announced)
            {
                spent.Add(entry.Key);
                progress = Math.Max(progress, announced);
            }
        }

        entries.Sort(static (left, right) => string.CompareOrdinal(left.Key, right.Key));
        spent.AddRange(entries.SkipLast(1).Select(static entry => entry.Key));
        return entries is [.., var last] && await ReadAsync(last, cancellation) is var newest
            ? new TokenListing(newest, last.WrittenAt, Math.Max(progress, newest.Progress), spent)
            : new TokenListing(null, default, progress, spent);
    }

    /// <summary>Writes the notice of an upload, which shows the progress until the next token does.</summary>
    public Task AnnounceAsync(long progress, Uuid segmentId, CancellationToken cancellation) => own.MarkAsync(
        string.Create(CultureInfo.InvariantCulture, $"{own.Tokens}{Notice}.{progress}.{segmentId}"), cancellation);

    public async Task WriteAsync(OwnerToken token, CancellationToken cancellation)
    {
        await store.WriteAsync(own.Tokens + token.Name, new BytesContent(token.ToBytes()), cancellation);
        _known = token;
    }

    /// <summary>Deletes all objects of a listing but its newest token, which a listing that runs now may need.
    /// </summary>
    public Task DeleteOlderAsync(TokenListing listing, CancellationToken cancellation) =>
        listing.OlderKeys.Count == 0 ? Task.CompletedTask : store.DeleteAsync(listing.OlderKeys, cancellation);

    /// <summary>Returns the description that was written last. A release without tokens leaves only those.</summary>
    public async Task<LogDescription?> ReadNewestDescriptionAsync(CancellationToken cancellation)
    {
        (RemotePartition? Partition, DateTimeOffset WrittenAt) newest = default;
        await foreach (ObjectEntry entry in store.ListAsync(own.Topics, cancellation))
        {
            if (entry.WrittenAt >= newest.WrittenAt && own.PartitionOf(entry.Key) is { } partition
                && entry.Key == own.DescriptionOf(partition))
            {
                newest = (partition, entry.WrittenAt);
            }
        }

        return newest.Partition is null ? null : await own.ReadDescriptionAsync(newest.Partition, cancellation);
    }

    private async Task<OwnerToken> ReadAsync(ObjectEntry entry, CancellationToken cancellation)
    {
        if (_known is { } known && entry.Key == own.Tokens + known.Name)
        {
            return known;
        }

        byte[] bytes = new byte[Math.Clamp(entry.Size, 1, MaxBytes)];
        ObjectRead read = await store.ReadAsync(entry.Key, 0, bytes, cancellation);
        return _known = own.TokenOf(entry.Key)!.With(bytes.AsSpan(0, read.Count));
    }
}

/// <summary>The tokens that a store had at one moment.</summary>
/// <param name="WrittenAt">The time of the newest, by the store's clock.</param>
/// <param name="Progress">The highest in the newest token and in the notices.</param>
/// <param name="OlderKeys">The objects that the next token replaces.</param>
internal sealed record TokenListing(
    OwnerToken? Newest, DateTimeOffset WrittenAt, long Progress, IReadOnlyList<string> OlderKeys);
