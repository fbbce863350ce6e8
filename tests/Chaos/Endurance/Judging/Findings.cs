namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>The violations that any thread has found. One loss can cause many, so it keeps the first ones.</summary>
internal sealed class Findings
{
    private const int MaxKept = 20;
    private readonly Lock _gate = new();
    private readonly List<string> _kept = [];

    public IReadOnlyList<string> All
    {
        get
        {
            lock (_gate)
            {
                return [.. _kept];
            }
        }
    }

    public void Add(string violation)
    {
        lock (_gate)
        {
            if (_kept.Count < MaxKept && !_kept.Contains(violation))
            {
                _kept.Add(violation);
            }
        }
    }
}
