namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>The progress of one reader or group through the numbered records of a topic.</summary>
internal sealed class Cursor(string reader, int partitions, Delivery delivery, Findings findings)
{
    public static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(3);
    private readonly Lock _gate = new();
    private readonly long[] _next = new long[partitions];
    private readonly (long Next, TimeSpan Since)[] _watched = new (long, TimeSpan)[partitions];

    /// <summary>The jobs that have overtaken an earlier one. <see cref="Ledger.Lead"/> limits their count.</summary>
    private readonly HashSet<(int Partition, long Number)> _early = [];

    public string Reader => reader;

    public long Repeats { get; private set; }

    public long Total => Enumerable.Range(0, partitions).Sum(Next);

    /// <summary>Returns the first number that the reader still lacks.</summary>
    public long Next(int partition) => Volatile.Read(ref _next[partition]);

    public void Take(int partition, long number)
    {
        lock (_gate)
        {
            if (number < _next[partition] || !_early.Add((partition, number)))
            {
                Repeat(partition, number);
                return;
            }

            if (number > _next[partition] && delivery != Delivery.AnyOrder)
            {
                findings.Add($"{reader}: records {_next[partition]} to {number - 1} of partition {partition} are lost");
                _next[partition] = number;
            }

            while (_early.Remove((partition, _next[partition])))
            {
                _next[partition]++;
            }
        }
    }

    /// <summary>Reports each partition in which the reader has not advanced for too long.</summary>
    public void Watch(TimeSpan now)
    {
        for (int partition = 0; partition < partitions; partition++)
        {
            long next = Next(partition);
            if (next != _watched[partition].Next)
            {
                _watched[partition] = (next, now);
            }
            else if (now - _watched[partition].Since > StallLimit)
            {
                findings.Add($"{reader} has stalled: record {next} of partition {partition} does not arrive");
            }
        }
    }

    /// <summary>Returns true if <see cref="Watch"/> has seen each partition advance at that time or later.</summary>
    public bool HasAdvancedSince(TimeSpan time) => _watched.All(partition => partition.Since >= time);

    private void Repeat(int partition, long number)
    {
        Repeats++;
        if (delivery == Delivery.ExactlyOnce)
        {
            findings.Add($"{reader}: record {number} of partition {partition} is doubled");
        }
    }
}
