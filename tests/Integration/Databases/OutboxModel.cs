namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Draws a program for <see cref="StepProgram"/>, and applies the four rules to it, without EF Core.</summary>
internal sealed class OutboxModel(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _steps = [];
    private readonly List<string> _changes = [];
    private readonly HashSet<string> _failedChanges = [];
    private readonly List<Event> _unsaved = [];
    private readonly List<string> _stored = [];
    private Transaction? _transaction;
    private Event? _latest;

    /// <returns>The steps, and the events that they must store.</returns>
    public (string Steps, string Stored) Draw()
    {
        for (int count = _random.Next(6, 28); count > 0; count--)
        {
            Action? step = _random.Next(20) switch
            {
                < 3 => Change,
                < 9 => AddEvent,
                < 12 when _unsaved.Count > 0 => Fail,
                < 15 when _changes.Count > 0 => Undo,
                15 when _unsaved.Count > 0 => TakeBack,
                16 => Save,
                > 16 => Transact,
                _ => null,
            };
            step?.Invoke();
        }

        (_transaction is null || _random.Next(2) == 0 ? Save : (Action?)null)?.Invoke();
        (_transaction is null ? null : (Action)Commit)?.Invoke();
        return (string.Join("; ", _steps), string.Join(' ', _stored));
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    private void Change()
    {
        string entity = _changes.Contains("p") || _random.Next(2) == 0 ? $"i{_steps.Count}" : "p";
        _steps.Add(entity == "p" ? "sell" : $"item {entity}");
        _changes.Add(entity);
    }

    private void AddEvent()
    {
        Event added = new(Pick(["x1", "x1", "x1b", "x2", "y1"]), _steps.Count, _transaction)
        {
            Entity = _changes.Count > 0 && _random.Next(4) == 0 ? Pick(_changes) : null,
        };
        added.FollowsAChange = _unsaved.Find(one => one.FailedWith is null)?.FollowsAChange ?? _changes.Count > 0;
        _steps.Add(added.Entity is null ? $"event {added.Name}" : $"event {added.Name} for {added.Entity}");
        _unsaved.Add(_latest = added);
    }

    // Rule 4
    private void Undo()
    {
        string entity = Pick(_changes);
        _steps.Add($"detach {entity}");
        _changes.Remove(entity);
        _failedChanges.Remove(entity);
        Drop(one => one.Entity == entity);
    }

    // Rule 1
    private void TakeBack()
    {
        bool clears = _random.Next(2) == 0;
        _steps.Add(clears ? "clear" : $"remove {_latest!.Name}");
        _changes.RemoveAll(_ => clears);
        Drop(one => clears || one == _latest);
    }

    private void Drop(Predicate<Event> isGone)
    {
        _unsaved.RemoveAll(isGone);
        _failedChanges.RemoveWhere(_ => _unsaved is []);
    }

    private void Fail()
    {
        _steps.Add("slow; fail");
        CountRetriesOnce();
        _failedChanges.UnionWith(_changes);
        _unsaved.ForEach(one => one.FailedWith ??= _changes.Count);
    }

    private void Save()
    {
        _steps.Add("save");
        Store();
    }

    private void Store()
    {
        CountRetriesOnce();
        _transaction?.HasWritten |= _changes.Count + _unsaved.Count > 0;
        _stored.AddRange(_unsaved.Select(one => one.Name));
        _changes.Clear();
        Drop(_ => true);
    }

    // Rule 3
    private void CountRetriesOnce()
    {
        Replace((old, one) => old.Name == one.Name && _changes.Count <= old.FailedWith);
        Replace((old, one) => old.Name[..2] == one.Name[..2] && old.FollowsAChange && _failedChanges.Count == 0);

        // The replacing events of a key keep their own order.
        foreach (var ofKey in _unsaved.Index().Where(one => one.Item is { FailedWith: null, HasReplaced: true })
            .GroupBy(one => one.Item.Name[1]).ToList())
        {
            foreach ((int at, Event one) in ofKey.Select(one => one.Index)
                .Zip(ofKey.Select(one => one.Item).OrderBy(one => one.Step)))
            {
                _unsaved[at] = one;
            }
        }

        void Replace(Func<Event, Event, bool> repeats)
        {
            foreach (Event one in _unsaved.FindAll(one => one is { FailedWith: null, HasReplaced: false }))
            {
                if (_unsaved.OrderBy(old => old.Step).FirstOrDefault(old => old.FailedWith is not null
                    && (old.Entity ?? one.Entity) == one.Entity && repeats(old, one)) is { } replaced)
                {
                    _unsaved.Remove(one);
                    (_unsaved[_unsaved.IndexOf(replaced)], one.HasReplaced) = (one, true);
                }
            }
        }
    }

    private void Transact()
    {
        if (_transaction is null)
        {
            _steps.Add("begin");
            _transaction = new(_stored.Count);
        }
        else if (_random.Next(4) is var choice && choice < 2)
        {
            _steps.Add("update");
            _transaction.HasWritten = true;
        }
        else if (choice == 2)
        {
            Commit();
        }
        else
        {
            _steps.Add(Pick(["roll back", "dispose"]));
            _stored.RemoveRange(_transaction.StoredBefore, _stored.Count - _transaction.StoredBefore);
            _transaction = null;
        }
    }

    // Rule 2
    private void Commit()
    {
        _steps.Add("commit");
        if (_transaction!.HasWritten && _changes is []
            && _unsaved.Exists(one => one.Transaction == _transaction && one.FailedWith is null))
        {
            Store();
        }

        _transaction = null;
    }

    private sealed class Transaction(int storedBefore)
    {
        public int StoredBefore => storedBefore;

        public bool HasWritten { get; set; }
    }

    private sealed class Event(string name, int step, Transaction? transaction)
    {
        public string Name => name;

        public int Step => step;

        public Transaction? Transaction => transaction;

        public string? Entity { get; init; }

        public bool FollowsAChange { get; set; }

        /// <summary>The number of changes of the first save that has failed with this event.</summary>
        public int? FailedWith { get; set; }

        public bool HasReplaced { get; set; }
    }
}
