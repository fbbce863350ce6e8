using System.Buffers;
using KRaftSharp.Broker.Events;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Api;
using KRaftSharp.Registry.State;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Fields;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>Passes HTTP requests to the registry, from its own listeners or from the admin endpoint.</summary>
internal static class RegistryExchange
{
    public const string AdminPattern = "/v1/schema-registry/{**path}";

    public const int MaxBodyBytes = 4 * 1024 * 1024;

    private const string NoDryRun = "The schema registry has no dry run. Use its compatibility check";

    // These query parameters are accepted on every write. They only shape the response, or Confluent's clients always
    // send them with some kind of write.
    private static readonly string[] Common = ["format", "referenceFormat", "findTags", "context", "dryRun", "forward"];

    /// <summary>The registry's API as routes of the admin endpoint, for the console.</summary>
    public static IEnumerable<AdminRoute> Routes(AdminServices services) =>
        from method in (string[])["GET", "POST", "PUT", "DELETE"]
        select new AdminRoute(method, AdminPattern, Right.OfRegistry, "The schema registry's API.", async call =>
        {
            await RunAsync(call, services, 2);
            return AdminResponse.Written;
        });

    /// <param name="skipped">The number of path segments before the registry's own.</param>
    public static async Task RunAsync(AdminCall call, AdminServices services, int skipped)
    {
        HttpContext http = call.Http;

        // A target that came through a proxy starts with "scheme://host".
        string raw = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        skipped += raw.StartsWith('/') ? 1 : 3;
        string target = raw.Split('/', skipped + 1).ElementAtOrDefault(skipped) ?? "";
        using RegistryBudget budget = new(call.Budget);
        RegistryEvents news = new(call, services.Node.Watching.Events);
        RegistryRequest request = new(http.Request.Method, target)
        {
            ContentType = http.Request.ContentType,
            Accept = http.Request.Headers.Accept,
            Allows = isWrite => Admit(call, isWrite, news),
            ReadBody = http.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody
                ? () => call.ReadBytesAsync(MaxBodyBytes)
                : null,
            CheckBody = body => CheckAsync(call, body),
            Budget = budget,
        };
        RegistryResponse response = await services.Registry.Api.HandleAsync(request);
        news.Tell(response);
        http.Warn(response.Warning is { } warning ? [warning] : []);
        if (response.Proposal is { } version)
        {
            call.Review(await ValidationTrial.For(services, call).OfVersionAsync(version));
        }

        if (response.Status is StatusCodes.Status404NotFound or StatusCodes.Status405MethodNotAllowed)
        {
            NameRoutes(http, target);
        }

        if (response.Status == StatusCodes.Status413PayloadTooLarge)
        {
            call.Budget.Node.CountRejection(BudgetLimit.Request);
        }

        await (response.Pieces is { } pieces ? StreamAsync(call, response, pieces) : WriteAsync(http, response));
    }

    public static Task RejectAsync(HttpContext http, int status, string message) =>
        WriteAsync(http, RegistryResponse.Of(new RegistryException(status, message), http.Request.Headers.Accept));

    private static async ValueTask CheckAsync(AdminCall call, RoutedBody body)
    {
        (BodyShape shape, FieldName[] query) = RegistryShapes.Of(body.Route, body.KeepsRuleSets);
        RequestUrl url = new(query, call.Query, body.Arguments)
        {
            IsDryRun = !body.IsWrite,
            DryRunAdvice = NoDryRun,
        };
        try
        {
            string[] unknown = [.. call.Http.Request.Query.Keys.Except(query.Select(one => one.Text).Concat(Common))];
            if (body.IsWrite && unknown.Length > 0)
            {
                await call.CheckAsync(
                    call.Http.Request.QueryString.Value!.Length, url, check => check.OfQuery(unknown, shape));
            }

            await call.CheckAsync(body.Json.Length, url, check =>
                body.IsWrite || shape != BodyShape.None ? check.OfBody(body.Json, shape) : [FieldCheck.StrayBody]);
        }
        catch (AdminHttpException error)
        {
            throw new RegistryException(error.Status, error.Message);
        }
    }

    // The bodies of the errors 404 and 405 must match those of Confluent's registry, so the hints about similar routes
    // go into headers.
    private static void NameRoutes(HttpContext http, string target)
    {
        string method = HttpMethods.IsHead(http.Request.Method) ? "GET" : http.Request.Method;
        string[] allowed = RegistryNode.MethodsOf(target);
        if (!allowed.Contains(method))
        {
            string question = RouteHints.Question(method, target.Split('?')[0], RegistryNode.Routes);
            http.Response.Headers.Allow = allowed.Length > 0 ? string.Join(", ", allowed) : null;
            http.Warn([$"No route matches.{(question.Length > 0 ? question : " GET /subjects lists the subjects")}"]);
        }
    }

    private static bool Admit(AdminCall call, bool isWrite, RegistryEvents news)
    {
        if (isWrite && call.IsDryRun)
        {
            throw AdminHttpException.BadRequest(NoDryRun);
        }

        AclOperation operation = isWrite ? AclOperation.Write : AclOperation.Read;
        try
        {
            // This checks the ACLs of a user, and writes the audit log. The role of a token's holder is checked below.
            call.Caller.Require(operation, AclResourceType.Topic, SchemasTopic.Name);
        }
        catch (AdminHttpException denial) when (denial.Status == 403)
        {
            news.TellFailure(denial.Status, $"The user lacks {EventText.NameOf(operation)} on {SchemasTopic.Name}");
            throw;
        }

        news.IsWrite = isWrite;
        bool isAllowed = call.Caller.User is not null || call.Caller.Allows(operation);
        if (isAllowed && isWrite)
        {
            call.LogAsChange();
        }

        return isAllowed;
    }

    private static async Task WriteAsync(HttpContext http, RegistryResponse response)
    {
        http.Response.StatusCode = response.Status;
        if (response.Body.Length > 0)
        {
            (http.Response.ContentType, http.Response.ContentLength) = (response.ContentType, response.Body.Length);
            await http.SendAsync(response.Body);
        }
    }

    /// <summary>Prints a large response in turns, each as much as the connection buffers.</summary>
    private static async Task StreamAsync(
        AdminCall call, RegistryResponse response, IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        HttpResponse target = call.Http.Response;
        (target.StatusCode, target.ContentType) = (response.Status, response.ContentType);
        using IEnumerator<ReadOnlyMemory<byte>> rest = pieces.GetEnumerator();
        for (bool hasMore = !HttpMethods.IsHead(call.Http.Request.Method); hasMore;)
        {
            await target.StartAsync(call.Aborted);
            hasMore = await call.Budget.RetryAsync(() => call.Budget.RunAsync(Print));
            await call.Http.WatchAsync(target.BodyWriter.FlushAsync(call.Aborted));
        }

        bool Print()
        {
            for (int bytes = 0; bytes < HttpTransfers.PieceBytes; bytes += rest.Current.Length)
            {
                if (!rest.MoveNext())
                {
                    return false;
                }

                TurnMeter.Spend(TurnMeter.PerSentByte * (long)rest.Current.Length);
                target.BodyWriter.Write(rest.Current.Span);
            }

            return true;
        }
    }
}
