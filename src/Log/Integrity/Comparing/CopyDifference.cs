namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The ways in which a copy can differ from its source.</summary>
public enum DifferenceKind
{
    /// <summary>Only the source has the records.</summary>
    Missing,

    /// <summary>Only the copy has the records.</summary>
    Extra,

    /// <summary>The records, or the last values of their keys, are not the same.</summary>
    Different,
}

/// <summary>Offsets at which readers of a copy and of its source get other records.</summary>
/// <param name="End">The offset after the range.</param>
public sealed record CopyDifference(DifferenceKind Kind, long First, long End)
{
    /// <summary>The number of ranges of a partition that are kept apart. The last one takes all further ones.</summary>
    public const int MaxRanges = 20;

    /// <summary>Appends this range to those before it.</summary>
    /// <param name="continues">True if no equal record lies before it since the last range.</param>
    internal void AddTo(List<CopyDifference> ranges, bool continues)
    {
        if (ranges is [.., var last] && ((continues && last.Kind == Kind) || ranges.Count == MaxRanges))
        {
            ranges[^1] = new(last.Kind == Kind && continues ? Kind : DifferenceKind.Different, last.First, End);
        }
        else
        {
            ranges.Add(this);
        }
    }
}
