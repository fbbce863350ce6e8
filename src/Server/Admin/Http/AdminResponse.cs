using System.Text.Json.Serialization.Metadata;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The response of a route: a status and an optional body.</summary>
/// <param name="Body">The body, or null.</param>
/// <param name="Type">The JSON type of the body.</param>
/// <param name="Location">The URL of the created resource.</param>
internal readonly record struct AdminResponse(int Status, object? Body, JsonTypeInfo? Type, string? Location = null)
{
    /// <summary>Signals that the route has already written the response.</summary>
    public static AdminResponse Written { get; } = new(0, null, null);

    public static AdminResponse NoContent { get; } = new(204, null, null);

    public static AdminResponse Ok<T>(T body, JsonTypeInfo<T> type) => new(200, body, type);

    public static AdminResponse Created<T>(T body, JsonTypeInfo<T> type, string location) =>
        new(201, body, type, location);

    public static AdminResponse MultiStatus<T>(T body, JsonTypeInfo<T> type) => new(207, body, type);

    public static AdminResponse Of<T>(int status, T body, JsonTypeInfo<T> type) => new(status, body, type);
}
