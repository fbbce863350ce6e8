using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Registry;

/// <summary>The work that the checks of one batch may take. A step stands for about 200 ns. Not thread-safe.</summary>
/// <param name="maxBytes">The memory for checking one record.</param>
public sealed class ValidationBudget(long maxSteps, long maxBytes)
{
    /// <summary>The steps of a batch beyond which a node gives up: about two seconds.</summary>
    public const long MaxSteps = WorkLimit.RequestSteps;

    private const int BytesPerStep = 128;
    private const int HeadersPerStep = 8;

    private long _otherSteps;

    /// <summary>False on a thread that must not stall: a schema that the topic has not used yet then exceeds the
    /// budget, because parsing it may take long.</summary>
    public bool MayParse { get; init; }

    public long Steps => maxSteps;

    public long UsedSteps => Limit.UsedSteps + _otherSteps;

    /// <summary>The size of the records whose reading alone would spend the budget.</summary>
    public long MaxReadBytes => maxSteps * BytesPerStep;

    internal WorkLimit Limit { get; } = new(maxSteps, maxBytes);

    /// <summary>Charges for decompressing a record and for one pass over it. Returns false if the budget is spent.
    /// </summary>
    public bool TryRead(int recordBytes, int headers)
    {
        Charge(1 + (recordBytes / BytesPerStep) + (headers / HeadersPerStep));
        return UsedSteps <= maxSteps;
    }

    /// <summary>Adds steps, but does not throw if they exceed the budget. <c>TryRead</c> then returns false for the
    /// next record.</summary>
    internal void Charge(long steps) => _otherSteps += steps;

    /// <summary>Runs a parse or a comparison of schemas, which has a limit of its own, and charges for it.</summary>
    /// <exception cref="OperationCanceledException">The parse exceeds a budget that is not the largest.</exception>
    internal T Parse<T>(Func<Action, T> parse)
    {
        long steps = 0;

        // Stop a long parse with OperationCanceledException. SchemaCache would take a LimitException for an error in
        // the schema, and would cache that error.
        T parsed = parse(() =>
        {
            if ((steps += WorkLimit.StepsPerCheck) > maxSteps && maxSteps < MaxSteps)
            {
                throw new OperationCanceledException();
            }
        });
        Limit.Step(steps);
        return parsed;
    }
}
