using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The response of a route: a status and an optional body.</summary>
/// <param name="Body">The body, or null.</param>
/// <param name="Type">The JSON type of the body.</param>
/// <param name="Location">The URL of the created resource.</param>
internal readonly record struct AdminResponse(int Status, object? Body, JsonTypeInfo? Type, string? Location = null)
{
    /// <summary>Signals that the route has already written the response.</summary>
    public static AdminResponse Written { get; } = new(0, null, null);

    /// <summary>The body after the route or the dispatcher has printed it.</summary>
    public ResponseBuffer? Output { get; init; }

    /// <summary>Bytes that precede <see cref="Output"/>.</summary>
    public ReadOnlyMemory<byte> Head { get; init; }

    /// <summary>Bytes that follow <see cref="Output"/>.</summary>
    public ReadOnlyMemory<byte> Tail { get; init; }

    public static AdminResponse Ok(ResponseBuffer output) => new(200, null, null) { Output = output };

    public static AdminResponse NoContent { get; } = new(204, null, null);

    public static AdminResponse Ok<T>(T body, JsonTypeInfo<T> type) => new(200, body, type);

    public static AdminResponse Created<T>(T body, JsonTypeInfo<T> type, string location) =>
        new(201, body, type, location);

    public static AdminResponse MultiStatus<T>(T body, JsonTypeInfo<T> type) => new(207, body, type);

    public static AdminResponse Of<T>(int status, T body, JsonTypeInfo<T> type) => new(status, body, type);
}
