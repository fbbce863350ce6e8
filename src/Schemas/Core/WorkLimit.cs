using System.Runtime.CompilerServices;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Core;

/// <summary>Bounds the time, memory and stack of one operation, or of all that one request starts. References can
/// make a small schema expensive. Not thread-safe.</summary>
/// <remarks>A step stands for about 200 ns. Steps are counted, so a busy machine gives the same verdict.</remarks>
internal sealed class WorkLimit(
    long maxSteps = WorkLimit.OperationSteps, long maxBytes = long.MaxValue, CancellationToken cancellation = default)
{
    public const long OperationSteps = 2_000_000;
    public const long RequestSteps = 10_000_000;
    public const int StepsPerCheck = 256;
    private const int CharactersPerStep = 32;
    private const int TreeBytesPerToken = 100;
    private const int MovesPerStep = 8;

    private long _checkedAt;
    private int _moves;

    /// <summary>Runs every few hundred steps. It may pause the work, or end it with an exception of its own.</summary>
    public Action? Check { get; init; }

    public long UsedSteps { get; private set; }

    /// <summary>An estimate of the memory that parsed schemas and unfinished work hold.</summary>
    public long HeldBytes { get; private set; }

    /// <summary>Returns the number of steps that a payload or document of this size may take. Even an empty one gets
    /// some, because an Avro value such as null takes no bytes at all.</summary>
    public static long StepsFor(int bytes) => 65_536 + (64L * bytes);

    /// <exception cref="FormatException">The depth is beyond the limit.</exception>
    public static int Deeper(int depth) => depth < JsonText.MaxDepth
        ? depth + 1
        : throw new FormatException($"the nesting is deeper than {JsonText.MaxDepth} levels");

    /// <exception cref="LimitException">The limit is exceeded.</exception>
    /// <exception cref="OperationCanceledException">The caller is gone.</exception>
    public void Step(long count = 1)
    {
        cancellation.ThrowIfCancellationRequested();
        UsedSteps += count;
        if (UsedSteps > maxSteps || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw new LimitException(
                LimitKind.Steps, $"too complex: more than {maxSteps} steps, or too long a chain of references");
        }

        if (UsedSteps - _checkedAt >= StepsPerCheck)
        {
            _checkedAt = UsedSteps;
            Check?.Invoke();
        }
    }

    /// <summary>Charges for work that is much smaller than a step, such as skipping one field.</summary>
    public void Move(int count = 1)
    {
        if ((_moves += count) >= MovesPerStep)
        {
            (int steps, _moves) = Math.DivRem(_moves, MovesPerStep);
            Step(steps);
        }
    }

    /// <summary>Charges for one pass over a number of characters or bytes.</summary>
    public void Scan(long length) => Step(1 + (length / CharactersPerStep));

    /// <summary>Charges for a text by its length, and returns it.</summary>
    public string Charge(string text)
    {
        Scan(text.Length);
        return text;
    }

    /// <summary>Parses JSON, and charges for the time and the tree.</summary>
    /// <param name="fraction">Converts each number that is not an integer.</param>
    public object? ParseJson(ReadOnlySpan<byte> utf8, Func<JsonNumber, object>? fraction = null)
    {
        Scan(utf8.Length);
        Hold(sizeof(char) * (long)utf8.Length);
        return JsonText.Parse(utf8, fraction, () =>
        {
            Step();
            Hold(TreeBytesPerToken);
        });
    }

    /// <summary>Counts memory before it is allocated.</summary>
    /// <exception cref="LimitException">The allowance is exceeded.</exception>
    public void Hold(long bytes)
    {
        HeldBytes += bytes;
        if (HeldBytes > maxBytes)
        {
            throw new LimitException(LimitKind.Memory, $"too large: it needs more than {maxBytes} bytes of memory");
        }
    }

    /// <summary>Gives back the memory that was counted since <see cref="HeldBytes"/> had this value.</summary>
    public void ReleaseTo(long heldBytes) => HeldBytes = heldBytes;
}
