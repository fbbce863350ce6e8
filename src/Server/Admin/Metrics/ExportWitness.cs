namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>An HTTP handler for the OTLP exporter that reports why an export has failed, such as a refused connection
/// or a status. The OpenTelemetry SDK itself tells only that it has failed.</summary>
/// <param name="inner">The SDK's own client, which has its certificates. The SDK gives out no handler.</param>
/// <param name="failed">Gets the cause in words.</param>
internal sealed class ExportWitness(HttpClient inner, Action<string> failed) : HttpMessageHandler
{
    // The SDK calls this blocking overload on a thread of its own, so waiting here holds up nothing else.
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken).GetAwaiter().GetResult();

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            HttpResponseMessage response = await inner.SendAsync(CopyOf(request), cancellationToken);
            string? grpcStatus = response.Headers.Concat(response.TrailingHeaders)
                .FirstOrDefault(header => header.Key == "grpc-status").Value?.FirstOrDefault();
            if (!response.IsSuccessStatusCode || grpcStatus is not (null or "0"))
            {
                failed("the collector responds with "
                    + (grpcStatus is null ? $"HTTP status {(int)response.StatusCode}" : $"gRPC status {grpcStatus}"));
            }

            return response;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            failed(error is HttpRequestException ? error.GetBaseException().Message : "the collector is unresponsive");
            throw;
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    // The request is copied, because an HttpClient refuses one that another client has begun to send.
    private static HttpRequestMessage CopyOf(HttpRequestMessage request)
    {
        HttpRequestMessage copy = new(request.Method, request.RequestUri)
        {
            Content = request.Content,
            Version = request.Version,
            VersionPolicy = request.VersionPolicy,
        };
        foreach ((string name, IEnumerable<string> values) in request.Headers)
        {
            copy.Headers.TryAddWithoutValidation(name, values);
        }

        return copy;
    }
}
