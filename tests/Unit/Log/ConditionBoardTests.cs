using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Unit.Log;

public sealed class ConditionBoardTests
{
    private const long PatienceMs = ConditionKind.FailoverMs;

    private static readonly ConditionKind Retried = new("retried", "It fails", "Mend it.");
    private static readonly ConditionKind OnDemand = new("on-demand", "It fails", "Mend it.") { LapseMs = 60_000 };

    private readonly ManualTime _time = new();
    private readonly List<ConditionLine> _lines = [];
    private readonly ConditionBoard _board;

    public ConditionBoardTests() => _board = new ConditionBoard(_time, _lines.Add);

    [Fact]
    public void OwnedTask_EndsWithAnException_IsListedUnlessItWasStopped()
    {
        InvalidOperationException bug = new("No.");
        Task.FromCanceled(new(canceled: true)).OwnedBy(_board.OwnerOf(Retried, "stopped"));
        Task.FromException(bug).OwnedBy(_board.OwnerOf(Retried, "broken"));

        Assert.Equal("broken", Assert.Single(_board.Read()).Subject);
        Assert.Same(bug, Assert.Single(_lines).Error);
    }

    [Fact]
    public void Failure_Lasts_IsLoggedAndListedUntilASuccess()
    {
        long sinceMs = _time.NowMs;
        FailFor(PatienceMs - 1000);
        Assert.Empty(_board.Read());
        Assert.Empty(_lines);

        FailFor(60_000);
        Condition listed = Assert.Single(_board.Read());
        Assert.Equal(new("retried", "It fails", "a", "No.", "Mend it.", sinceMs, 1, []), listed);
        Assert.Equal([new ConditionLine(listed, HasEnded: false)], _lines);

        _board.Clear(Retried, "a");
        Assert.Empty(_board.Read());
        Assert.Equal([false, true], _lines.Select(line => line.HasEnded));
    }

    [Fact]
    public void Line_OfDamageOrOfABug_IsAnError()
    {
        ConditionCause cause = new("No") { PatienceMs = 0 };

        _board.Raise(Retried, "a", cause);
        _board.Raise(Retried, "b", cause with { IsError = true });
        _board.Raise(Retried, "c", cause with { Error = new InvalidOperationException() });

        Assert.Equal([false, true, true], _lines.Select(line => line.IsError));
    }

    [Fact]
    public void Failures_OfARollingRestart_NeverCount()
    {
        for (int node = 0; node < 5; node++)
        {
            FailFor(PatienceMs - 1000);
            _board.Clear(Retried, "a");
        }

        _board.Raise(Retried, "a", new("No"));
        _time.Advance(10 * PatienceMs);

        Assert.Empty(_board.Read());
        Assert.Empty(_lines);
    }

    [Fact]
    public void Condition_SubjectIsGone_EndsAndItsSuccessorGetsNewPatience()
    {
        bool isGone = false;
        ConditionCause cause = new("No") { PatienceMs = 0, IsGone = () => isGone };
        _board.Raise(Retried, "a", cause);
        _time.Advance(PatienceMs);
        Assert.Single(_board.Read());

        isGone = true;
        _board.Raise(Retried, "a", cause);
        _board.Raise(Retried, "a", new("No"));

        Assert.Empty(_board.Read());
    }

    [Fact]
    public void Condition_NobodyAsksAgain_Lapses()
    {
        _board.Raise(OnDemand, "a", new("No") { PatienceMs = 0 });
        _time.Advance(OnDemand.LapseMs - 1);
        Assert.Single(_board.Read());

        _time.Advance(1);
        Assert.Empty(_board.Read());
    }

    [Fact]
    public void Lines_OfOneSubject_RepeatRarelyOrForANewCause()
    {
        FailFor(PatienceMs + ConditionTable.ReminderMs + 60_000);
        Assert.Equal(2, _lines.Count);

        _board.Raise(Retried, "a", new("Other"));
        _board.Raise(Retried, "a", new("Third"));

        Assert.Equal(["No.", "No.", "Other."], _lines.Select(line => line.Condition.Cause));
        Assert.Equal("Third.", Assert.Single(_board.Read()).Cause);
    }

    [Fact]
    public void Subjects_VeryMany_AreBoundedInMemoryAndInLines()
    {
        for (int subject = 0; subject < 3 * ConditionTable.MaxSubjects; subject++)
        {
            _board.Raise(Retried, $"{subject}", new("No") { PatienceMs = 0 });
        }

        Assert.Equal(ConditionTable.MaxLinesPerMinute, _lines.Count);
        Assert.Equal(
            Enumerable.Repeat(ConditionTable.MaxSubjects, ConditionTable.MaxNamed),
            _board.Read().Select(one => one.Count));
    }

    [Fact]
    public void Cause_OfAnotherSystem_StaysOneShortLine()
    {
        _board.Raise(Retried, "a\nb", new("x\n\e[31m" + new string('y', 5000)) { PatienceMs = 0 });

        Condition listed = Assert.Single(_board.Read());
        Assert.Equal("a b", listed.Subject);
        Assert.StartsWith("x  [31my", listed.Cause);
        Assert.Equal(ConditionTable.MaxTextLength + 1, listed.Cause.Length);
    }

    [Fact]
    public void AnyHistory_ListsWhatTheModelHas_AndLogsOnlyWhatItLists()
    {
        Prng random = new(1);
        Dictionary<string, (long FirstMs, long LastMs)> model = [];
        int listedSteps = 0;
        for (int step = 0; step < 5000; step++)
        {
            _time.Advance((long)(random.NextDouble() * 12_000));
            long nowMs = _time.NowMs;
            model = model.Where(one => nowMs - one.Value.LastMs < OnDemand.LapseMs).ToDictionary();
            string subject = $"{(int)(random.NextDouble() * 4)}";
            bool fails = random.NextDouble() < 0.8;
            _lines.Clear();
            _board.Report(OnDemand, subject, fails ? new($"Cause {step % 3}") : null);
            model.Remove(subject, out var before);
            if (fails)
            {
                model[subject] = (before == default ? nowMs : before.FirstMs, nowMs);
            }

            string[] lasting =
                [.. model.Where(one => one.Value.LastMs - one.Value.FirstMs >= PatienceMs).Select(one => one.Key)];
            Assert.Equal(lasting.Order(), _board.Read().Select(one => one.Subject));
            Assert.All(_lines.Where(line => !line.HasEnded), line => Assert.Contains(line.Condition.Subject, lasting));
            listedSteps += lasting.Length > 0 ? 1 : 0;
        }

        Assert.InRange(listedSteps, 1000, 4900);
    }

    private void FailFor(long ms)
    {
        for (long endMs = _time.NowMs + ms; _time.NowMs < endMs; _time.Advance(1000))
        {
            _board.Raise(Retried, "a", new("No"));
        }
    }
}
