using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>An HTTP request to the registry.</summary>
/// <param name="Target">The path and query as sent, with percent-encoding.</param>
public sealed record RegistryRequest(string Method, string Target, ReadOnlyMemory<byte> Body = default)
{
    public string? ContentType { get; init; }

    public string? Accept { get; init; }

    /// <summary>Decides if the caller may write (true) or read (false). Null allows both.</summary>
    public Func<bool, bool>? Allows { get; init; }

    /// <summary>Reads a body that has not arrived yet. Called only for an allowed request.</summary>
    public Func<ValueTask<byte[]>>? ReadBody { get; init; }

    /// <summary>Sees a request with a body, or a write with a query, before its route runs. It can throw a
    /// <see cref="RegistryException"/>.</summary>
    public Func<RoutedBody, ValueTask>? CheckBody { get; init; }

    /// <summary>Null does all work on the calling thread, and returns a large response whole.</summary>
    public IRequestBudget? Budget { get; init; }
}

/// <summary>The body of a request, with the facts that decide which of its fields are read.</summary>
/// <param name="Route">The method and the pattern of the path, such as <c>PUT config/*</c>.</param>
/// <param name="Arguments">The path segments at the wildcards.</param>
public sealed record RoutedBody(
    ReadOnlyMemory<byte> Json, string Route, IReadOnlyList<string> Arguments, bool IsWrite, bool KeepsRuleSets);

public sealed record RegistryResponse(int Status, string ContentType, byte[] Body)
{
    /// <summary>The body of a large response in pieces, instead of <c>Body</c>. Each piece is valid until the next is
    /// taken.</summary>
    public IEnumerable<ReadOnlyMemory<byte>>? Pieces { get; init; }

    /// <summary>A caveat for the caller, which the body of Confluent's API has no place for.</summary>
    public string? Warning { get; init; }

    /// <summary>The new version that the request has registered, or has found compatible.</summary>
    public SchemaProposal? Proposal { get; init; }

    /// <summary>The changes that the request has made. Registering a known schema changes nothing.</summary>
    public IReadOnlyList<SubjectChange> Changes { get; init; } = [];

    public static RegistryResponse Of(RegistryException error, string? accept) => new(
        error.Status, MediaTypes.Choose(accept) ?? MediaTypes.V1,
        JsonText.ToBytes(new JsonMap { ["error_code"] = error.Code, ["message"] = error.Message }));
}
