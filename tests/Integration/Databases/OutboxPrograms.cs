namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Programs as applications write them, in the steps of <see cref="StepProgram"/>. After the arrow stand the
/// events that each stores, and "warned" if the outbox logs a warning.</summary>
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
        Soft delete: read; delete p; event x1 for p; keep p; sell; save => x1
        Chunks of events: event x1; event x2; save; clear; event x3; event x4; save; clear => x1 x2 x3 x4
        Event after the commit: begin; item a; event x1; save; commit; event y1; save => x1 y1
        Number from a short transaction: item a; event x1; begin; update; commit; save => x1
        Event from before a transaction: event x1; begin; update; commit => warned
        Accept later: event x1; event y1; save without accepting; accept; event z1; save => x1 y1 z1

        Validation clears: item a; event x1; clear; event y1; save => y1
        Handler fails, pipeline commits: begin; sell; event x1; read; commit => warned
        Handler refuses after its event: begin; event x1; read; commit => warned
        Commit with another unsaved change: begin; update; event x1; item a; commit => warned
        Dry run: begin; item a; event x1; save; roll back; item b; event y1; save => y1
        Business check: begin; item a; event x1; save; savepoint; sell; event y1; save; undo; event z1; commit => x1 z1
        Optional step: begin; item a; save; event x1; savepoint; item b; save; undo; commit => x1
        Step is undone: begin; update; savepoint; update; event x1; undo; commit =>
        Step is undone, and a save follows: begin; savepoint; update; event x1; undo; save; commit => x1 warned
        Event waits behind a change: begin; update; event x1; item a; savepoint; undo; delete a; commit => x1 warned
        One turn rolls back: begin; update; event x1; roll back; begin; update; event x2; commit => x1 x2 warned
        Repository attaches and updates: sell; event x1 for p; keep p; sell; save => x1
        Graph has an existing entity: item a; item b; event x1; keep b; save => x1
        Reload without a failure, tied: sell; event x1 for p; reload; item a; save =>
        Change of mind: item a; event x1; delete a; save => x1 warned
        Change of mind, tied: item a; event x1 for a; delete a; save =>
        Change of mind, taken back: item a; item b; event x1; event x2; remove x1; detach a; save => x2

        Client wins: sell; event x1; stale; fail; overwrite; save => x1
        Client wins, tied: sell; event x1 for p; stale; fail; overwrite; save => x1
        Client wins with audit rows:
            interceptor audits; begin; sell; raise x1; stale; fail; overwrite; save; commit => x1
        Event before the loop: event x1; sell; stale; fail; reload; sell; save => x1 warned
        Event in the loop: sell; event x1; stale; fail; reload; sell; event x1; save => x1
        Checkout reloads the stock: sell; item a; event x1; stale; fail; reload; sell; save => x1 warned
        Event has the new stock: sell; raise x1; stale; fail; reload; sell; raise x1b; save => x1b
        The same by hand, twice:
            sell; event x1; stale; fail; reload; sell; event x1b; stale; fail; reload; sell; event x1c; save => x1c
        Two sales keep their order:
            sell; event x1; event x1b; stale; fail; reload; sell; event x1b; event x1c; save => x1b x1c
        A note precedes the repeat: sell; event x1; event y1; slow; fail; event z1; event x1; save => x1 y1 z1
        Clear and load again: sell; event x1; stale; fail; clear; sell; event x1b; save => x1b
        Detach and run again: sell; raise x1; stale; fail; detach p; sell; raise x1; save => x1
        Database wins: sell; event x1; stale; fail; reload; item a; save => x1 warned
        Database wins, tied: sell; event x1 for p; stale; fail; reload; item a; save =>
        Sold out: sell; event x1; stale; fail; reload; event y1; save => x1 y1 warned
        Sold out, tied: sell; event x1 for p; stale; fail; reload; event y1 for p; save => y1
        Sold again, dispatched: sell; raise x1 for p; stale; fail; reload; sell; raise x1b for p; save => x1b
        A line outlasts the reload, tied:
            sell; item a; raise x1 for p; stale; fail; reload; sell; item b; raise x1b for p; save => x1 x1b warned
        Sold again beside an order, tied:
            sell; item a; raise x1 for p; stale; fail; detach p; sell; raise x1b for p; save => x1b
        Repository sells another, tied:
            sell; item a; event x1 for p; slow; fail; keep p; sell; event x1b for p; save => x1 x1b warned
        Attached before the failure, tied: sell; event x1 for p; keep p; sell; slow; fail; save => x1
        Repository is called again, tied: sell; event x1 for p; slow; fail; keep p; sell; save => x1 warned
        Repository raises its own, tied:
            sell; event x1 for p; slow; fail; keep p; sell; raise y1 for p; save => x1 y1 warned
        Delete is given up, tied: delete p; event x1 for p; stale; fail; reload; save =>
        Interceptor suppresses the conflict: interceptor tolerates; delete p; item a; event x1; stale; save => x1
        Database wins for a statistic: sell; item a; event x1; stale; fail; reload; save => x1 warned
        Stock is low: sell; event x1; stale; fail; reload; sell; event y1; save => x1 y1 warned
        Job skips a row: item a; event x1; save; sell; event x2; stale; fail; reload; item b; save => x1 x2 warned
        Job skips a row, tied: item a; event x1; save; sell; event x2 for p; stale; fail; reload; item b; save => x1

        Upsert: bad a; event x1; fail; detach a; sell; save => x1 warned
        Created or else updated: bad a; event x1; fail; detach a; sell; event y1; save => x1 y1 warned
        Created or else updated, tied: bad a; event x1 for a; fail; detach a; sell; event y1; save => y1
        Created or else cleared: bad a; event x1; fail; clear; sell; event y1; save => y1
        Next free number: bad a; event x1; fail; mend a; event x1b; save => x1 x1b
        Next free number, taken back: bad a; event x1; fail; remove x1; mend a; event x1b; save => x1b
        Another has created the tag: item a; bad b; event x1; fail; detach b; save => x1 warned
        The same, tied to the order: item a; bad b; event x1 for a; fail; detach b; save => x1
        Shorten a value: bad a; event x1; fail; mend a; save => x1
        Create the parent: bad a; event x1; fail; mend a; item b; event y2; save => x1 y2
        Optional row: begin; item a; save; event x1; bad b; fail; detach b; save; commit => x1 warned
        Optional row without a save: begin; item a; save; event x1; bad b; fail; detach b; commit => warned
        Insert or else a statement: begin; bad a; fail; detach a; update; event x1; save; commit => x1
        Announce either way: bad a; event x1; fail; detach a; save => x1 warned

        Import detaches all inserts: bad b; event x2; fail; detach inserts; item c; event x3; save => x3
        Import detaches the row:
            item a; event x1; save; bad b; event x2; fail; detach b; item c; event x3; save => x1 x2 x3 warned
        Import, tied: bad b; event x2 for b; fail; detach b; item c; event x3 for c; save => x3
        Batch falls back to rows: item a; event x1; bad b; event x2; fail; clear; item a; event x1; save => x1
        Batch with one event: item a; bad b; item c; event x1; fail; delete b; save => x1 warned
        Batch, tied: item a; event x1 for a; bad b; event x1b for b; fail; detach b; save => x1
        Import announces a skip: sell; bad b; event x2; fail; detach b; event y2; save => x2 y2 warned
        Import announces a skip, tied: sell; bad b; event x2 for b; fail; detach b; event y2; save => y2
        Event after each save:
            begin; item a; save; event x1; bad b; fail; detach b; item c; save; event x1c; commit => x1 x1c warned
        Import between two events: event x1; bad b; fail; detach b; item c; save; event x1b; save => x1 x1b warned
        One duplicate between two events: event x1; bad b; fail; detach b; event x1b; save => x1 x1b warned
        One update between two events: read; event x1; sell; stale; fail; reload; event x1b; save => x1 x1b warned

        Strategy repeats a save: item a; raise x1; retry: slow; save => x1
        Strategy adds the order again: retry: begin; item a; event x1; slow; save; commit => x1
        Strategy fails before its save: retry: item a; event x1; event x1; time out; save => x1 x1
        Strategy clears first: retry: clear; begin; sell; event x1#; save; time out; commit => x12
        Strategy accepts later: item a; event x1; retry: begin; save without accepting; time out; commit; accept => x1
        Event from before a strategy: event x1; retry: begin; update; save; time out; commit => warned
        Policy repeats a save: interceptor audits; item a; raise x1; slow; fail; save => x1
        Policy repeats the handler: sell; event x1; slow; fail; sell; event x1; slow; fail; sell; event x1; save => x1
        The same with audit rows: interceptor audits; item a; event x1; slow; fail; item a; event x1; save => x1
        The same, refused twice:
            item a; event x1; interceptor refuses; fail; event x1; interceptor refuses; fail; event x1; save => x1
        Repetition keeps the order: item a; event x1; raise y1; slow; fail; event x1; save => x1 y1
        Soft delete is repeated: retry: delete p; event x1 for p; keep p; sell; slow; save => x1
        Owned value changes twice: move; event x1; slow; fail; move; event x1b; save => x1 x1b
        Policy repeats a soft delete:
            delete p; event x1 for p; keep p; sell; slow; fail; delete p; event x1 for p; keep p; sell; save => x1
        Strategy adds another event: retry: sell; event x1#; slow; save => x11 x12 warned
        Second deposit: item a; event x1; slow; fail; item b; event x1; save => x1 x1
        Collector: item a; event x1; slow; fail; item b; event x2; save => x1 x2
        Cancelled request saves anyway: sell; event x1; cancel; save => x1

        Clear and announce: bad a; event x1; fail; clear; event y1; save => y1
        Mark the order as failed: bad a; sell; event x1; fail; detach a; sell; event y1; save => x1 y1 warned
        The same, tied to the payment: bad a; sell; event x1 for a; fail; detach a; sell; event y1; save => y1
        Attempt is announced: item a; event x1; begin; update; dispose; sell; event y1; save => x1 y1
        Job records its failure: bad a; event x2; sell; fail; detach inserts; event y1; save => y1
        Request ends with its failure: bad a; event x1; fail =>
        Request ends with its rollback: begin; update; event x1; roll back =>
        Catch adds its event first: begin; update; event x1; roll back; item a; save => x1 warned
        """;

    /// <summary>SQLite has no TransactionScope.</summary>
    public const string InScopes = """
        Scope completes: scope; item a; raise x1; save; complete; leave => x1
        Scope is left: scope; item a; event x1; save; leave; item b; event y1; save => y1
        Save after an inner scope: scope; update; item a; event x1; complete; leave; save => x1
        Scope completes without a save: scope; update; event x1; complete; leave => warned
        Event after the save in a scope: scope; item a; afterwards x1; save; complete; leave => x1
        Event outlives its scope: scope; update; event x1; leave; item a; save => x1 warned
        """;
}
