using System.Text;
using Microsoft.AspNetCore.WebUtilities;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The page of a list that a request asks for. Items are in the ordinal order of their keys.</summary>
internal sealed class PageQuery(AdminCall call)
{
    private const int DefaultSize = 1000;
    private const int MaxSize = 10_000;

    private static readonly Comparer<string> LastFirst =
        Comparer<string>.Create((left, right) => string.CompareOrdinal(right, left));

    private readonly string? _after = call.Query("page_token") is { } token ? DecodeToken(token) : null;

    public int Size { get; } = (int)call.QueryLong("page_size", DefaultSize, 1, MaxSize);

    /// <summary>True if a key is on this page or a later one.</summary>
    public bool IsAhead(string key) => _after is null || string.CompareOrdinal(key, _after) > 0;

    /// <summary>True if a key that starts with the prefix can be on this page or a later one.</summary>
    public bool MayBeAhead(string prefix) => IsAhead(prefix) || _after!.StartsWith(prefix, StringComparison.Ordinal);

    /// <summary>Returns the page and the link to the next one. It never holds more items than the page has.</summary>
    public (IReadOnlyList<T> Page, string? Next) Cut<T>(IEnumerable<T> items, Func<T, string> keyOf)
    {
        PriorityQueue<T, string> first = new(LastFirst);
        bool hasMore = false;
        foreach (T item in items)
        {
            if (keyOf(item) is var key && IsAhead(key))
            {
                first.Enqueue(item, key);
                hasMore |= first.Count > Size && first.TryDequeue(out _, out _);
            }
        }

        T[] page = [.. first.UnorderedItems.OrderBy(one => one.Priority, StringComparer.Ordinal)
            .Select(one => one.Element)];
        string? next = hasMore ? WebEncoders.Base64UrlEncode(Encoding.UTF8.GetBytes(keyOf(page[^1]))) : null;
        return (page, hasMore ? call.Link($"{call.Http.Request.Path}?page_size={Size}&page_token={next}") : null);
    }

    private static string DecodeToken(string token)
    {
        try
        {
            return Encoding.UTF8.GetString(WebEncoders.Base64UrlDecode(token));
        }
        catch (FormatException)
        {
            throw AdminHttpException.BadRequest("Invalid page_token. Use the link in metadata.next");
        }
    }
}
