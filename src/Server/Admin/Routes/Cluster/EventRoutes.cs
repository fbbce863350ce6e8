using System.Text;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.Services;
using Microsoft.AspNetCore.Http.Features;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes for the live cluster state, as server-sent events or as a snapshot.</summary>
internal sealed class EventRoutes(AdminServices services, EventHub hub)
{
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    private readonly FairLimit _streams = new(128, "event streams");

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/overview", Right.DescribeCluster, "An overview of the cluster.", async _ =>
            AdminResponse.Ok(await hub.TakeAsync(), AdminJson.Default.OverviewData))
        { Response = AdminJson.Default.OverviewData },
        new("GET", "/v1/node", Right.DescribeCluster, "This node's rates and latencies for the last second.", _ =>
            new(AdminResponse.Ok(services.Sample(), AdminJson.Default.NodeSample)))
        { Response = AdminJson.Default.NodeSample },
        new("GET", "/v1/events", Right.DescribeCluster,
            "Server-sent events: sample (the overview, once a second), metadata (records as they are committed), "
            + "leader (the quorum's leader or epoch changed).", StreamAsync)
        { Media = "text/event-stream" },
    ];

    private async ValueTask<AdminResponse> StreamAsync(AdminCall call)
    {
        call.Hold(_streams);
        call.Http.Response.ContentType = "text/event-stream";
        call.Http.Response.Headers.CacheControl = "no-store";
        call.Http.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        EventBacklog events = hub.Subscribe();
        try
        {
            await call.Http.Response.Body.WriteAsync("retry: 1000\n\n"u8.ToArray(), call.Aborted);
            // The stream ends when its user logs out, gets a new password or loses the right.
            while (await WaitAsync(call, events)
                && await services.Guard.IsLoggedInAsync(call) && call.Caller.Allows(AclOperation.Describe))
            {
                while (events.TryTake(out ServerEvent? next))
                {
                    await WriteAsync(call, next);
                }

                await call.Http.Response.Body.FlushAsync(call.Aborted);
            }
        }
        finally
        {
            hub.Unsubscribe(events);
        }

        return AdminResponse.Written;
    }

    // The web server copies what it is given. Small slices keep those copies small for a reader that stalls.
    private async Task WriteAsync(AdminCall call, ServerEvent message)
    {
        Stream body = call.Http.Response.Body;
        byte[] data = message.DataFor(call.Caller, services.Image.Topics);
        await body.WriteAsync(Encoding.UTF8.GetBytes($"event: {message.Name}\ndata: "), call.Aborted);
        for (int start = 0; start < data.Length; start += HttpTransfers.PieceBytes)
        {
            int length = Math.Min(HttpTransfers.PieceBytes, data.Length - start);
            await body.WriteAsync(data.AsMemory(start, length), call.Aborted);
        }

        await body.WriteAsync("\n\n"u8.ToArray(), call.Aborted);
    }

    /// <summary>Waits for an event and sends keep-alive comments meanwhile. Returns false when the stream
    /// ends.</summary>
    private async Task<bool> WaitAsync(AdminCall call, EventBacklog events)
    {
        Task<bool> waiting = events.WaitAsync(call.Aborted);
        while (await Task.WhenAny(waiting, Task.Delay(KeepAlive, services.Time, call.Aborted)) != waiting)
        {
            call.Aborted.ThrowIfCancellationRequested();
            await call.Http.Response.Body.WriteAsync(": alive\n\n"u8.ToArray(), call.Aborted);
            await call.Http.Response.Body.FlushAsync(call.Aborted);
        }

        return await waiting;
    }
}
