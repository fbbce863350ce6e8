namespace KRaftSharp.Schemas.Core;

/// <summary>The base of the compatibility checks: compares the types of a reader's schema with those of a writer's
/// schema, and collects the incompatibilities. Types can be recursive, so both graphs may have cycles.</summary>
internal abstract class GraphComparison<T>(WorkLimit? limit)
    where T : class
{
    private const int MaxMessages = 1000;
    private const int BytesPerPair = 96;

    private readonly List<string> _messages = [];
    private readonly HashSet<(T, T)> _assumed = [];
    private readonly Stack<(T, T)> _assumedOrder = [];
    private readonly HashSet<(T, T)> _failed = [];
    private int _trials;
    private int _errors;
    private int _mostPairs;

    protected WorkLimit Limit { get; } = limit ?? new();

    private bool IsSilent => _trials > 0 || _messages.Count >= MaxMessages;

    public IReadOnlyList<string> Run(T reader, T writer)
    {
        long held = Limit.HeldBytes;
        Compare(reader, writer, "");
        Limit.ReleaseTo(held);
        return _messages;
    }

    protected abstract void CompareTypes(T reader, T writer, string path);

    /// <summary>Reports the incompatibilities of a pair. Returns true if there are none.</summary>
    protected bool Compare(T reader, T writer, string path)
    {
        Limit.Charge(path);
        if (IsSilent && _failed.Contains((reader, writer)))
        {
            _errors++;
            return false;
        }

        // A pair counts as compatible while it is being compared, which ends cycles.
        if (!_assumed.Add((reader, writer)))
        {
            return true;
        }

        if (_assumed.Count + _failed.Count > _mostPairs)
        {
            _mostPairs++;
            Limit.Hold(BytesPerPair);
        }

        (int errors, int assumed) = (_errors, _assumedOrder.Count);
        _assumedOrder.Push((reader, writer));

        // Count the memory of the path while the types are compared, because each level of a long chain of references
        // keeps its own copy.
        Limit.Hold(sizeof(char) * (long)path.Length);
        CompareTypes(reader, writer, path);
        Limit.Hold(-sizeof(char) * (long)path.Length);
        if (_errors == errors)
        {
            return true;
        }

        // This pair was assumed to be compatible, but is not. The pairs that passed since then may have relied on that
        // assumption, so forget them too.
        while (_assumedOrder.Count > assumed)
        {
            _assumed.Remove(_assumedOrder.Pop());
        }

        _failed.Add((reader, writer));
        return false;
    }

    /// <summary>Returns true if the reader's type can read the writer's, and reports nothing. It serves to try
    /// alternatives, such as the branches of a union.</summary>
    protected bool Reads(T reader, T writer)
    {
        int errors = _errors;
        _trials++;
        bool isCompatible = Compare(reader, writer, "");
        _trials--;
        _errors = errors;
        return isCompatible;
    }

    protected void Report(string message)
    {
        _errors++;
        Limit.Charge(message);
        if (!IsSilent)
        {
            Limit.Hold(sizeof(char) * (long)message.Length);
            _messages.Add(message);
        }
    }
}
