using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>The result of a poll. Disposing it releases the buffers and invalidates its records.</summary>
public sealed class FetchedRecords : IDisposable
{
    internal FetchedRecords(IReadOnlyList<PartitionRecords> partitions) => Partitions = partitions;

    /// <summary>The records by partition; empty if the poll timed out.</summary>
    public IReadOnlyList<PartitionRecords> Partitions { get; }

    /// <summary>Moves the positions back, so that these records are not committed and are read again. A partition keeps
    /// its position if there was a seek since the poll.</summary>
    public void Rewind()
    {
        foreach (PartitionRecords partition in Partitions)
        {
            partition.RewindTo(partition.FirstOffset);
        }
    }

    /// <summary>Passes a copy of each record to a callback, so that the caller can limit its memory.</summary>
    /// <param name="accept">Returns false to read this record and the rest of its partition again in a later poll.
    /// </param>
    /// <exception cref="KafkaException">A batch is corrupt. The records that were not accepted are rewound.</exception>
    internal void CopyWhile(Func<ConsumerRecord, bool> accept)
    {
        for (int i = 0; i < Partitions.Count; i++)
        {
            try
            {
                CopyWhile(Partitions[i], accept);
            }
            catch
            {
                foreach (PartitionRecords later in Partitions.Skip(i + 1))
                {
                    later.RewindTo(later.FirstOffset);
                }

                throw;
            }
        }
    }

    /// <summary>Copies all records, so that they stay valid after this result is disposed.</summary>
    /// <exception cref="KafkaException">A batch is corrupt. The positions are rewound.</exception>
    public IReadOnlyList<ConsumerRecord> ToRecords()
    {
        List<ConsumerRecord> records = [];
        try
        {
            foreach (PartitionRecords partition in Partitions)
            {
                foreach (RecordView record in partition)
                {
                    records.Add(partition.Copy(record));
                }
            }
        }
        catch (Exception error) when (error is not ObjectDisposedException)
        {
            Rewind();
            throw;
        }

        return records;
    }

    public void Dispose()
    {
        for (int i = 0; i < Partitions.Count; i++)
        {
            Partitions[i].Release();
        }
    }

    private static void CopyWhile(PartitionRecords partition, Func<ConsumerRecord, bool> accept)
    {
        if (!partition.IsCurrent)
        {
            return;
        }

        long next = partition.FirstOffset;
        try
        {
            foreach (RecordView record in partition)
            {
                if (!accept(partition.Copy(record)))
                {
                    partition.RewindTo(record.Offset);
                    return;
                }

                next = record.Offset + 1;
            }
        }
        catch
        {
            partition.RewindTo(next);
            throw;
        }
    }
}
