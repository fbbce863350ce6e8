using System.Security.Cryptography;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Operations;

namespace KRaftSharp.Server.Hosting;

/// <summary>The times of the flushes of one file, and those of many files at once.</summary>
internal sealed record DiskTimes(LatencyHistogram One, LatencyHistogram Many)
{
    /// <summary>True if a node would leave the ISR for this disk, where other brokers have faster ones.</summary>
    public bool IsSlow => One.QuantileMs(0.5) >= FlushSlots.SlowMs;
}

/// <summary>Measures the flushes of a directory, for which each write of a node waits.</summary>
/// <remarks>A node may be running there. So the test takes no lock, writes little, and creates only plain files, which
/// a node ignores.</remarks>
internal sealed class DiskTest(IStorage storage, string directory, TimeProvider time)
{
    public const int ManyFiles = FlushSlots.Count;

    private const string Prefix = ".disk-test-";
    private const int RecordBytes = 1024;
    private const int MaxRecords = 16 * 1024;
    private const long MinUsableBytes = 256 << 20;

    private static readonly TimeSpan HangLimit = TimeSpan.FromSeconds(30);

    /// <param name="duration">The time for both measurements. A fast disk needs less.</param>
    /// <exception cref="IOException">The directory is missing, nearly full or not writable, or its disk hangs.
    /// </exception>
    public async Task<DiskTimes> RunAsync(TimeSpan duration, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = new(duration + HangLimit, time);
        try
        {
            // Any call to the disk can block, so they all run on another thread.
            return await Task.Run(() => MeasureAllAsync(duration, cancellation), CancellationToken.None)
                .WaitAsync(limit.Token);
        }
        catch (OperationCanceledException error) when (limit.IsCancellationRequested)
        {
            throw new IOException(
                $"the disk of {directory} hangs: a call has not returned for {HangLimit.TotalSeconds} s. The next test "
                + $"deletes the files {Prefix}* that this one has left", error);
        }
    }

    private async Task<DiskTimes> MeasureAllAsync(TimeSpan duration, CancellationToken cancellation)
    {
        if (!storage.DirectoryExists(directory))
        {
            throw new IOException($"{directory} is not a directory");
        }

        if (storage.SpaceOf(directory).UsableBytes < MinUsableBytes)
        {
            throw new IOException(
                $"{directory} has less than {Amounts.Bytes(MinUsableBytes)} free, so the test could fill its disk");
        }

        // A test that was killed has left its files. One that is still running keeps its open files without names.
        IReadOnlyList<string> names = storage.ListFiles(directory);
        foreach (string name in names.Where(one => one.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            storage.Delete($"{directory}/{name}");
        }

        return new(
            await MeasureAsync(1, duration / 2, cancellation),
            await MeasureAsync(ManyFiles, duration / 2, cancellation));
    }

    private async Task<LatencyHistogram> MeasureAsync(int count, TimeSpan duration, CancellationToken cancellation)
    {
        LatencyHistogram times = new(LatencyHistogram.Fine);
        List<ScratchFile> files = [];
        try
        {
            while (files.Count < count)
            {
                files.Add(new(storage, $"{directory}/{Prefix}{Guid.NewGuid():N}"));
            }

            await WriteAsync(files, cancellation); // the first flush also stores the new files, so it does not count
            long start = time.GetTimestamp();
            do
            {
                times.Record(await WriteAsync(files, cancellation));
            }
            while (time.GetElapsedTime(start) < duration && times.Count * count < MaxRecords);
            return times;
        }
        finally
        {
            files.ForEach(file => file.Dispose());
        }
    }

    private Task<TimeSpan> WriteAsync(List<ScratchFile> files, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();

        // Random bytes, because a file system that compresses would not write zeros.
        files.ForEach(file => file.Append(RandomNumberGenerator.GetBytes(RecordBytes)));
        return ScratchFile.TimeFlushAsync(storage, files, time).WaitAsync(cancellation);
    }
}
