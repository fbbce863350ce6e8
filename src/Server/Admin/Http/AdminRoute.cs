using System.Text.Json.Serialization.Metadata;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Handles one request to a route.</summary>
/// <exception cref="AdminHttpException">The request is rejected.</exception>
internal delegate ValueTask<AdminResponse> AdminHandler(AdminCall call);

/// <summary>One HTTP route with its handler, required right and OpenAPI description.</summary>
/// <param name="Path">The path template, with parameters in braces.</param>
/// <param name="Summary">A one-line description.</param>
internal sealed record AdminRoute(string Method, string Path, Right Right, string Summary, AdminHandler Handle)
{
    /// <summary>The query parameters.</summary>
    public IReadOnlyList<AdminQuery> Query { get; init; } = [];

    /// <summary>The type of the request body, or null if there is none.</summary>
    public JsonTypeInfo? Body { get; init; }

    public bool IsBodyOptional { get; init; }

    /// <summary>The HTTP status of a successful response.</summary>
    public int Success { get; init; } = 200;

    /// <summary>A second status with the same type of body.</summary>
    public (int Status, string Meaning)? OtherStatus { get; init; }

    /// <summary>The body type of a successful response, or null if there is none.</summary>
    public JsonTypeInfo? Response { get; init; }

    /// <summary>The media type of the response.</summary>
    public string Media { get; init; } = "application/json";

    /// <summary>The accepted methods. GET implies HEAD, except for an event stream, where HEAD would never
    /// end.</summary>
    public string[] Methods => Method == "GET" && Media != "text/event-stream" ? ["GET", "HEAD"] : [Method];

    /// <summary>True if only other nodes call it. Such a route is not documented, so that it can change.</summary>
    public bool IsBetweenNodes { get; init; }

    /// <summary>True if the response waits for something to happen, within a <see cref="WaitLimit"/>.</summary>
    public bool IsWait { get; init; }

    /// <summary>True if the response is built whole from the node's state, so that its cost grows with that.</summary>
    public bool IsListing => !IsChange && !IsWait && Role != AdminRole.None && Right != Right.OfRegistry
        && Media is not ("text/event-stream" or "application/x-ndjson");

    /// <summary>The OpenAPI tag that groups the route.</summary>
    public string Tag => Path is ['/', 'v', '1' or '3', ..] ? Path[1..3] : "node";

    /// <summary>The minimum role of the caller.</summary>
    public AdminRole Role => Right.FixedRole ?? (IsChange ? AdminRole.Admin : AdminRole.Reader);

    /// <summary>True when the route changes state.</summary>
    public bool IsChange => Method is not "GET";
}

/// <summary>A query parameter with its JSON type (string, integer or boolean) and description.</summary>
internal sealed record AdminQuery(string Name, string Type, string Meaning)
{
    public static AdminQuery DryRun { get; } =
        new("dry_run", "boolean", "Validate the request without applying it.");

    /// <summary>Lets a caller name the topic that it has seen, which another one of the same name can have replaced.
    /// </summary>
    public static AdminQuery TopicId { get; } =
        new("topic_id", "string", "Respond with 404 unless the topic has this id.");

    public static AdminQuery PageSize { get; } = new("page_size", "integer",
        "The maximum number of entries (default 1000, maximum 10000).");

    public static AdminQuery PageToken { get; } =
        new("page_token", "string", "The token from metadata.next of the previous page.");
}
