using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Registry.Api;

/// <summary>Runs the computations of one request within its limits. Not thread-safe.</summary>
/// <remarks>To parse or compare schemas can take microseconds or seconds, and the cost is unknown beforehand. So work
/// starts on the request's thread. After about 1 ms worth of steps (see <c>WorkLimit</c>), it is abandoned, and starts
/// again through <c>IRequestBudget.RunAsync</c>: first as a short turn of about 10 ms, and if that is too little, as a
/// long turn. Since it can run three times, it must have no side effects.</remarks>
/// <param name="budget">Null runs all on the calling thread.</param>
public sealed class RequestWork(IRequestBudget? budget)
{
    /// <summary>The bytes whose allocation or processing costs about one step.</summary>
    public const int BytesPerStep = 100;

    private const long InlineSteps = 4000;
    private const long ShortSteps = 50_000;

    /// <summary>The steps of all long turns so far.</summary>
    internal long LongSteps { get; private set; }

    internal CancellationToken Cancellation => budget?.Cancellation ?? default;

    internal void Keep(long bytes) => budget?.Keep(bytes);

    internal async ValueTask<T> RunAsync<T>(Func<WorkLimit, T> work)
    {
        if (budget is null)
        {
            return work(new WorkLimit(WorkLimit.RequestSteps));
        }

        try
        {
            return Run(budget, work, InlineSteps);
        }
        catch (OutgrownException error) when (error.Steps <= ShortSteps)
        {
            try
            {
                return await budget.RunAsync(() => Run(budget, work, ShortSteps), isLong: false);
            }
            catch (OutgrownException)
            {
            }
        }
        catch (OutgrownException)
        {
        }

        return await budget.RunAsync(() => Run(budget, work, long.MaxValue), isLong: true);
    }

    private T Run<T>(IRequestBudget from, Func<WorkLimit, T> work, long maxSteps)
    {
        long spent = 0;
        WorkLimit? limit = null;
        limit = new WorkLimit(WorkLimit.RequestSteps, from.MaxWorkBytes, from.Cancellation) { Check = Check };
        try
        {
            return work(limit);
        }
        finally
        {
            LongSteps += maxSteps == long.MaxValue ? spent : 0;
        }

        void Check()
        {
            // SchemaCache parses with a WorkLimit of its own, so those steps are missing in UsedSteps. But it calls
            // this check after about StepsPerCheck steps each time, so count at least that many for each call.
            long steps = Math.Max(limit!.UsedSteps - spent, WorkLimit.StepsPerCheck);
            spent += steps;
            long size = Math.Max(spent, limit.HeldBytes / BytesPerStep);
            from.Spend(size <= maxSteps ? steps : throw new OutgrownException(size));
        }
    }

    private sealed class OutgrownException(long steps) : Exception
    {
        public long Steps => steps;
    }
}
