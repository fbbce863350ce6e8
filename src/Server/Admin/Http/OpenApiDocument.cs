using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Generates the OpenAPI 3.1 document from the route table, so that the two cannot differ.</summary>
internal static class OpenApiDocument
{
    public static byte[] Of(IEnumerable<AdminRoute> routes)
    {
        OpenApiSchemas schemas = new();
        JsonObject paths = [];
        foreach (AdminRoute route in routes)
        {
            if (paths[route.Path] is not JsonObject path)
            {
                path = [];
                paths[route.Path] = path;
            }

            path[route.Method.ToLowerInvariant()] = Operation(route, schemas);
        }

        JsonObject document = new()
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject
            {
                ["title"] = "KRaftSharp admin",
                ["version"] = "1",
                ["description"] = "The admin HTTP API of each node. /v3 follows the Confluent REST API.",
                ["license"] = new JsonObject { ["name"] = "Apache-2.0", ["identifier"] = "Apache-2.0" },
            },
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = new JsonObject
                {
                    ["token"] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer" },
                    ["user"] = new JsonObject { ["type"] = "http", ["scheme"] = "basic" },
                },
                ["schemas"] = schemas.Named,
            },
        };
        return Encoding.UTF8.GetBytes(document.ToJsonString());
    }

    private static JsonObject Operation(AdminRoute route, OpenApiSchemas schemas)
    {
        JsonArray parameters = [];
        foreach (string name in ParametersOf(route.Path))
        {
            parameters.Add((JsonNode)Parameter(name, "path", "string", null));
        }

        foreach (AdminQuery query in route.Query)
        {
            parameters.Add((JsonNode)Parameter(query.Name, "query", query.Type, query.Meaning));
        }

        JsonObject operation = new()
        {
            ["operationId"] = OperationId(route),
            ["summary"] = route.Summary,
            ["tags"] = new JsonArray(route.Tag),
            ["parameters"] = parameters,
            ["responses"] = Responses(route, schemas),
        };
        if (route.Body is { } body)
        {
            operation["requestBody"] = new JsonObject
            {
                ["required"] = !route.IsBodyOptional,
                ["content"] = new JsonObject
                {
                    ["application/json"] = new JsonObject { ["schema"] = schemas.Of(body) },
                },
            };
        }

        operation["security"] = route.Role == AdminRole.None
            ? new JsonArray()
            : new JsonArray(
                new JsonObject(), new JsonObject { ["token"] = new JsonArray() },
                new JsonObject { ["user"] = new JsonArray() });
        operation["x-role"] = route.Role.ToString().ToLowerInvariant();
        return operation;
    }

    private static JsonObject Responses(AdminRoute route, OpenApiSchemas schemas)
    {
        JsonObject responses = new() { [$"{route.Success}"] = Response("Success.", route.Media, Body()) };
        if (route.OtherStatus is var (status, meaning))
        {
            responses[$"{status}"] = Response(meaning, route.Media, Body());
        }

        responses["default"] = Response(
            "An error, with its code and message.", "application/json", schemas.Of(AdminJson.Default.ErrorBody));
        return responses;

        JsonObject? Body() => route switch
        {
            { Response: { } response } => schemas.Of(response),
            { IsChange: true } => null,
            { Media: "application/json" } => [],
            _ => new JsonObject { ["type"] = "string" },
        };
    }

    private static JsonObject Response(string description, string media, JsonObject? schema)
    {
        JsonObject response = new() { ["description"] = description };
        if (schema is not null)
        {
            // A media type in the document has no parameters.
            response["content"] = new JsonObject
            {
                [media.Split(';')[0]] = new JsonObject { ["schema"] = schema },
            };
        }

        return response;
    }

    private static JsonObject Parameter(string name, string place, string type, string? meaning)
    {
        JsonObject parameter = new()
        {
            ["name"] = name,
            ["in"] = place,
            ["required"] = place == "path",
            ["schema"] = new JsonObject { ["type"] = type },
        };
        if (type == "integer")
        {
            parameter["schema"]!["format"] = "int64";
        }

        if (meaning is not null)
        {
            parameter["description"] = meaning;
        }

        return parameter;
    }

    private static IEnumerable<string> ParametersOf(string path) =>
        path.Split('{').Skip(1).Select(part => part[..part.IndexOf('}', StringComparison.Ordinal)]);

    /// <summary>Joins the method and the words of the path, such as get_v3_clusters_cluster_id_topics.</summary>
    private static string OperationId(AdminRoute route) => string.Join('_', route.Path
        .Split(['/', '{', '}', ':', '.'], StringSplitOptions.RemoveEmptyEntries)
        .Select(word => word.Replace('-', '_'))
        .Where(word => word != "_")
        .Prepend(route.Method.ToLowerInvariant())
        .Append(route.Path.Contains("/-/", StringComparison.Ordinal) ? "all" : "")
        .Where(word => word.Length > 0));
}
