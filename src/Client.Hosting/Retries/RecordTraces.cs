using System.Diagnostics;
using System.Runtime.CompilerServices;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Diagnostics;

namespace KRaftSharp.Client.Hosting;

/// <summary>Keeps the copy of a failed record in the trace of that record.</summary>
/// <remarks>The copy is sent after the <c>process</c> span has ended. Without a current span, its send would begin a
/// new trace and write that into the copy's <c>traceparent</c>.</remarks>
internal static class RecordTraces
{
    private static readonly ActivitySource Source = new(KafkaTracing.Name);

    // The span in which each record has failed. If the record's sender does not trace, the record has no traceparent
    // header, and its copy continues the trace of this span instead.
    private static readonly ConditionalWeakTable<ConsumerRecord, Activity> FailedSpans = [];

    public static void NoteFailure(ConsumerRecord record, Activity span) => FailedSpans.AddOrUpdate(record, span);

    /// <summary>Starts the span around the sends of a copy. Returns null without a listener.</summary>
    public static Activity? StartMove(ConsumerRecord record, string topic)
    {
        if (!ActivityContext.TryParse(
                DeadLetterHeaders.Read(record, "traceparent"), DeadLetterHeaders.Read(record, "tracestate"),
                isRemote: true, out ActivityContext parent)
            && FailedSpans.TryGetValue(record, out Activity? failed))
        {
            parent = failed.Context;
        }

        return Source.StartActivity($"move {topic}", ActivityKind.Internal, parent);
    }
}
