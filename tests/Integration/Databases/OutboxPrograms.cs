namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Programs as applications write them, in the steps of <see cref="StepProgram"/>. After the arrow stand the
/// events that each stores. Then follows "refused" if the outbox ends the program, or else "warned" if it logs that an
/// event was never saved.</summary>
internal static class OutboxPrograms
{
    public const string Ordinary = """
        Place an order: item a; event x1; save => x1
        Generated id: begin; item a; save; event x1; save; commit => x1
        Domain events with audit rows: interceptor audits; item a; raise x1; save; sell; raise y2; save => x1 y2
        Domain event after the save: begin; item a; afterwards x1 for a; save; commit => x1
        The same without a transaction: item a; afterwards x1; save => x1
        Statement and commit: begin; update; event x1; commit => x1
        Query that writes and commit: begin; returning; event x1; commit => x1
        Delete with a domain event: delete p; raise x1 for p; save => x1
        Soft delete: read; delete p; event x1 for p; reset p; sell; save => x1
        Chunks of events: event x1; event x2; save; clear; event x3; event x4; save; clear => x1 x2 x3 x4
        Event after the commit: begin; item a; event x1; save; commit; event y1; save => x1 y1
        Number from a short transaction: item a; event x1; begin; update; commit; save => x1
        Accept later: event x1; event y1; save without accepting; accept; event z1; save => x1 y1 z1
        Event after the last save: item a; save; event x1 => warned

        Event from before a transaction: event x1; begin; update; commit => refused
        The same, kept: event x1; keep; begin; update; commit => x1
        Handler fails, pipeline commits: begin; sell; event x1; read; commit => warned
        Write that EF Core does not see: begin; stale; event x1; commit => refused
        The same, with one of two kept: begin; stale; event x1; keep; event x2; commit => refused
        Commit with another unsaved change: begin; update; event x1; item a; commit => refused
        The same, with a change that is not detected: begin; update; event x1; sell; commit => refused
        The same, kept: begin; update; event x1; keep; item a; commit => refused
        Commit after a tie has dropped its event: begin; update; item a; event x1 for a; detach a; commit =>
        Commit after a save that is not accepted: begin; item a; event x1; save without accepting; commit => x1
        The same with a later event: begin; event x1; save without accepting; event x2; commit => refused

        Validation clears: item a; event x1; clear; event y1; save => y1
        Dry run: begin; item a; event x1; save; roll back; clear; item b; event y1; save => y1
        Business check:
            begin; item a; event x1; save; savepoint; sell; event y1; save; undo; event z1; keep; commit => x1 z1
        Optional step: begin; item a; save; event x1; savepoint; item b; save; undo; commit => x1
        Step is undone: begin; update; savepoint; update; event x1; undo; commit => refused
        Step fails and is undone: begin; update; savepoint; item a; event x1; slow; fail; undo; save; commit => x1
        The same after a statement: begin; savepoint; update; item a; event x1; slow; fail; undo; save => refused
        Event is saved after its savepoint: begin; update; event x1; item a; savepoint; save; undo; commit => refused
        The same, kept: begin; update; event x1; keep; item a; savepoint; save; undo; commit => x1
        The same, not accepted:
            begin; update; event x1; item a; savepoint; save without accepting; undo; commit => refused
        Event and its row are saved after a savepoint: begin; item a; event x1; savepoint; save; undo; commit =>
        Savepoint is not used: begin; update; event x1; item a; savepoint; save; commit => x1
        One turn rolls back: begin; update; event x1; roll back; begin; update; event x2; commit => refused
        Repository attaches and updates: sell; event x1 for p; reset p; sell; save => x1
        Repository updates a copy: sell; event x1; detach p; copy; save => x1
        Graph has an existing entity: item a; item b; event x1; reset b; save => x1
        Entity without changes is detached: item a; save; event x1; detach a; save => x1
        Change is discarded before the event: item a; event y1 for a; item b; detach b; event x1; save => y1 x1
        Reload without a failure, tied: sell; event x1 for p; reload; item a; save =>
        Reload shows a statement, tied: load; update; event x1 for p; reload; save => refused
        Change of mind, tied: item a; event x1 for a; delete a; save =>
        Change of mind, taken back: item a; item b; event x1; event x2; remove x1; detach a; save => x2
        Change of mind after a later event: event x1; remove x1; item a; event x2; detach a; save => refused
        Kept before its tie drops it: item a; event x1 for a; keep; detach a; save => x1
        Kept after its tie has dropped it: item a; event x1 for a; event y1; detach a; keep; save => y1
        Kept between a reload and a change: sell; event x1 for p; stale; fail; reload; keep; sell b; save => x1
        The same, and it fails again:
            sell; event x1 for p; reload; keep; sell b; stale; fail; reload; save => x1
        Keep does not cover a later event: event x1; keep; item a; event x2; detach a; save => refused
        Kept and cleared: event x1; keep; clear; save =>

        Client wins: sell; event x1; stale; fail; overwrite; save => x1
        Client wins, tied: sell; event x1 for p; stale; fail; overwrite; save => x1
        Client wins with audit rows:
            interceptor audits; begin; sell; raise x1; stale; fail; overwrite; save; commit => x1
        Event before the loop: event x1; sell; stale; fail; reload; sell; save => x1
        Event in the loop: sell; event x1; stale; fail; reload; sell b; event x1; save => x1
        Event has the new stock: sell; raise x1; stale; fail; reload; sell b; raise x1b; save => refused
        Repetition keeps the order: item a; event x1; raise y1; slow; fail; event x1; save => x1 y1
        Clear and load again: sell; event x1; stale; fail; clear; sell; event x1b; save => x1b
        Detach and run again: sell; raise x1; stale; fail; detach p; sell; raise x1; save => x1
        Database wins, tied: sell; event x1 for p; stale; fail; reload; item a; save =>
        The same, tied before the change: event x1 for p; sell; stale; fail; reload; item a; save =>
        Sold out: sell; event x1; stale; fail; reload; event y1; save => refused
        Sold out, tied: sell; event x1 for p; stale; fail; reload; event y1 for p; save => y1
        Sold again, tied: sell; raise x1 for p; stale; fail; reload; sell; raise x1b for p; save => refused
        The same with an equal event: sell; raise x1 for p; stale; fail; reload; sell; raise x1 for p; save => x1
        Sold again beside an order, tied:
            sell; item a; raise x1 for p; stale; fail; detach p; sell; raise x1b for p; save => x1b
        Attached before the failure, tied: sell; event x1 for p; reset p; sell; slow; fail; save => x1
        Repository is called again, tied: sell; event x1 for p; slow; fail; reset p; sell; save => x1
        Added again with an equal event, tied:
            item a; event x1 for a; slow; fail; detach a; item a; event x1 for a; save => x1
        Attached and detached again, tied: sell; event x1 for p; detach p; copy; detach p; save =>
        Delete is given up, tied: delete p; event x1 for p; stale; fail; reload; save =>
        Interceptor suppresses the conflict: interceptor tolerates; delete p; item a; event x1; stale; save => x1
        Job skips a row, tied: item a; event x1; save; sell; event x2 for p; stale; fail; reload; item b; save => x1

        Created or else updated, tied: bad a; event x1 for a; fail; detach a; sell; event y1; save => y1
        Created or else cleared: bad a; event x1; fail; clear; sell; event y1; save => y1
        Next free number, taken back: bad a; event x1; fail; remove x1; mend a; event x1b; save => x1b
        Another has created the tag, tied: item a; bad b; event x1 for a; fail; detach b; save => x1
        Optional row without a save: begin; item a; save; event x1; bad b; fail; detach b; commit => refused
        Insert or else a statement: begin; bad a; fail; detach a; update; event x1; save; commit => x1

        Import detaches all inserts: bad b; event x2; fail; detach inserts; item c; event x3; save => x3
        Import detaches the row:
            item a; event x1; save; bad b; event x2; fail; detach b; item c; event x3; save => x1 refused
        Import keeps each event: bad b; event x2; keep; fail; detach b; item c; event x3; keep; save => x2 x3
        The same, and its last row fails: bad b; event x2; keep; fail; detach b => warned
        Import, tied: bad b; event x2 for b; fail; detach b; item c; event x3 for c; save => x3
        Batch falls back to rows: item a; event x1; bad b; event x2; fail; clear; item a; event x1; save => x1
        Batch, tied: item a; event x1 for a; bad b; event x1b for b; fail; detach b; event y1; save => x1 y1
        Batch takes one back: item a; event x1; bad b; event x2; fail; detach b; remove x2; event y2; save => x1 y2
        The same, and it fails again:
            bad a; event x1; bad b; event x2; fail; detach b; remove x2; fail; detach a; save => refused
        The same, and it rolls back: begin; update; event x1; event x2; remove x2; roll back; save => refused
        Taken back after a rollback: begin; update; event x1; event x2; dispose; remove x2; save => x1
        Taken back beside a second deposit:
            item a; event x1; event x2; slow; fail; remove x2; item b; event x1; save => refused

        Strategy repeats a save: item a; raise x1; retry: slow; save => x1
        Strategy adds the order again: retry: begin; item a; event x1; slow; save; commit => x1
        The same with audit rows: interceptor audits; retry: begin; update; item a; event x1; slow; save; commit => x1
        Strategy fails before its save: retry: item a; event x1; event x1; time out; save => x1 x1
        The same with another event: retry: event x1#; time out; save => refused
        The same, and the save follows it: retry: event x1#; time out; afterwards: save => refused
        The same, and the event is kept: retry: event x1; keep; time out; save => x1 x1
        Equal event after the strategy:
            retry: event x1; event x#; time out; remove x2; afterwards: event x1; save => refused
        Strategy clears first: retry: clear; begin; sell; event x1#; save; time out; commit => x12
        Strategy accepts later: item a; event x1; retry: begin; save without accepting; time out; commit; accept => x1
        Event is older than the strategy: event x1; retry: begin; update; time out; event y1; save; commit => x1 y1
        The same after an earlier rollback: event x1; begin; dispose; retry: begin; time out; save; commit => refused
        Strategy rolls back without a retry: event x1; retry: begin; update; afterwards: save => refused
        Its save is rolled back: event x1; retry: begin; update; save; time out; commit => refused
        The same, kept: event x1; keep; retry: begin; update; save; time out; commit => x1
        Its save is committed: event x1; retry: begin; save; commit; time out => x1
        Policy repeats a save: interceptor audits; item a; raise x1; slow; fail; save => x1
        Policy repeats the handler: sell; event x1; slow; fail; sell; event x1; slow; fail; sell; event x1; save => x1
        The same, and validation fails twice:
            item a; event x1; interceptor refuses; fail; event x1; interceptor refuses; fail; event x1; save => x1
        The same, and each event is kept: sell; event x1; keep; slow; fail; sell; event x1; save => x1 x1
        Soft delete is repeated: retry: delete p; event x1 for p; reset p; sell; slow; save => x1
        Owned value changes twice: move; event x1; slow; fail; move; save => refused
        Second deposit: item a; event x1; slow; fail; item b; event x1; save => refused
        The same, tied to its rows: item a; event x1 for a; slow; fail; item b; event x1 for b; save => x1 x1
        An untied event equals a tied one: item a; event x1 for a; slow; fail; event x1; save => refused
        A tied event repeats an untied one: item a; event x1; slow; fail; event x1 for a; save => x1
        A refusal replaces nothing twice:
            sell; event x1; event x1; slow; fail; sell b; event x1; refused; refused; keep; save => x1 x1
        Cancelled request saves anyway: sell; event x1; cancel; save => x1
        Cancelled request changes its mind: sell; event x1; cancel; sell b; save => refused

        Commit fails, and the retry finds its change: retry: begin; sell; event x1; save; time out; commit => refused
        The same with a row from before: item a; retry: begin; event x1; save; time out; commit => refused
        The same with a delete from before: delete p; retry: begin; event x1; save; time out; commit => refused
        The same with an owned value: retry: begin; move; event x1; save; time out; commit => refused
        Retry inserts its row again: retry: begin; item a; event x1; save; time out; commit => x1
        The same before its event: retry: begin; item a; save; time out; event x1; commit => x1
        Retry deletes its row again: retry: begin; delete p; event x1; save; time out; commit => x1
        Retry updates a copy: retry: begin; detach p; copy; event x1; save; time out; commit => x1
        Retry marks its row as modified: begin; sell; save; dispose; mark; event x1; save => x1
        Retry reloads: begin; sell; event x1; save; dispose; reload; sell; event x1; save => x1
        Retry overwrites a value first: begin; sell; save; dispose; begin; sell b; save; event x1; commit => refused
        Undone delete is cleared: begin; delete p; save; dispose; clear; event y1; save => y1
        Undone insert is detached: begin; item a; save; dispose; detach a; event y1; save => y1
        Cleared before the rollback: begin; sell; save; clear; dispose; sell; event x1; save => x1
        Saved after a Clear: begin; item a; save; clear; sell; save; dispose; sell; event x1; save => refused
        Save before the savepoint stays: begin; sell; save; savepoint; update; undo; event x1; commit => x1
        Retry after a log entry: begin; sell; save; dispose; item a; save; begin; sell; event x1; save => refused
        Event of a later save: begin; sell; save; dispose; item a; afterwards x1; save => x1
        Event of a later statement: begin; sell; save; dispose; update; event x1; save => x1
        Event of a later commit: begin; sell; save; dispose; begin; item a; save; commit; event x1; save => x1
        Commit before the rollback: item a; save; begin; sell; save; dispose; sell; event x1; save => refused

        Clear and announce: bad a; event x1; fail; clear; event y1; save => y1
        Mark the order as failed, tied: bad a; sell; event x1 for a; fail; detach a; sell b; event y1; save => y1
        Job records its failure: bad a; event x2; sell; fail; detach inserts; event y1; save => y1
        Request ends with its failure: bad a; event x1; fail =>
        Request ends with its rollback: begin; update; event x1; roll back =>
        A refusal is no failed save: item a; event x1; detach a; refused; item a; event y1; save => x1 y1
        """;

    /// <summary>SQLite has no TransactionScope.</summary>
    public const string InScopes = """
        Scope completes: scope; item a; raise x1; save; complete; leave => x1
        Scope is left: scope; item a; event x1; save; leave; clear; item b; event y1; save => y1
        Scope is retried: scope; sell; event x1; save; leave; scope; sell; event x1; refused; leave =>
        Save after an inner scope: scope; update; item a; event x1; complete; leave; save => refused
        Scope completes without a save: scope; update; event x1; complete; leave => refused
        Event is older than its scope: event x1; scope; update; complete; leave => refused
        Number from a short scope: item a; event x1; scope; update; complete; leave; save => x1
        Event after the save in a scope: scope; item a; afterwards x1; save; complete; leave => x1
        Event outlives its scope: scope; update; event x1; leave; item a; save => refused
        The same, kept: scope; update; event x1; leave; keep; item a; save => x1
        """;
}
