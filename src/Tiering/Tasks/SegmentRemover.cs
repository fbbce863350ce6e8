using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Deletes remote segments. The catalog lists each until its objects are gone, so any node can finish a
/// deletion that was cut off. Thread-safe.</summary>
internal sealed class SegmentRemover(TierServices services, StoreGate gate)
{
    /// <summary>The number of segments that share their requests to the catalog and the store.</summary>
    public const int BatchSize = 100;

    public TaskSlots Slots { get; } = new(() => services.Options().MaxExpirations, services.Offload);

    /// <summary>Deletes at most <see cref="BatchSize"/> segments of one partition, and returns their number.</summary>
    public Task<int> RemoveAsync(RemoteSegment[] segments, CancellationToken cancellation) => Slots.RunAsync(async () =>
    {
        await gate.VerifyAsync();
        string topic = segments[0].Partition.Topic;
        services.Stats.Add(topic, TierCounter.DeleteRequests, segments.Length);
        try
        {
            await RemoveNowAsync(segments, cancellation);
            TierLogMessages.Deleted(services.Logger, segments[0].Partition, segments.Length);
            return segments.Length;
        }
        catch (ObjectStoreException)
        {
            services.Stats.Add(topic, TierCounter.DeleteErrors, segments.Length);
            throw;
        }
    });

    /// <summary>Deletes segments without waiting for a slot.</summary>
    public async Task RemoveNowAsync(RemoteSegment[] segments, CancellationToken cancellation)
    {
        foreach (string key in segments.Where(static segment => segment.State == RemoteSegmentState.CopyStarted)
            .SelectMany(services.Segments.KeysOf)
            .Where(static key => key.EndsWith(ObjectNames.Log, StringComparison.Ordinal)))
        {
            await AbortWritesAsync(key, DateTimeOffset.MaxValue, cancellation);
        }

        await RecordAsync(RemoteSegmentState.DeleteStarted);
        await services.Objects.DeleteAsync([.. segments.SelectMany(services.Segments.KeysOf)], cancellation);
        await RecordAsync(RemoteSegmentState.DeleteFinished);

        Task RecordAsync(RemoteSegmentState state) => Task.WhenAll(
            from segment in segments
            where segment.State != state
            select services.Catalog.RecordAsync(segment with { State = state }, cancellation));
    }

    /// <summary>Removes the parts that interrupted uploads have left in the store, and that no listing of objects
    /// shows. Does nothing if the credentials lack that permission.</summary>
    public async Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation)
    {
        try
        {
            await services.Objects.AbortWritesAsync(prefix, before, cancellation);
        }
        catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Denied)
        {
            // Kafka's plugin needs no permission to list uploads, so credentials that were made for it can lack that
            // permission. That must not stop deletions.
        }
    }
}
