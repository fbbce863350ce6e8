using System.Diagnostics;

namespace KRaftSharp.Client.Hosting;

/// <summary>Gives the span of a failed call the status and the tag that OpenTelemetry specifies.</summary>
internal static class ProcessSpans
{
    public static void MarkFailed(Activity span, Exception error) =>
        span.SetStatus(ActivityStatusCode.Error, error.Message).SetTag("error.type", error.GetType().FullName);
}
