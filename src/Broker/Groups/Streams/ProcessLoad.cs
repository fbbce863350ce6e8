using KRaftSharp.Broker.Groups.Core;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>The members and tasks of one streams process during an assignment.</summary>
internal sealed class ProcessLoad
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly List<string> _members = [];
    private readonly HashSet<TaskId> _tasks = [];
    private BinaryHeap<(string Member, int Count)>? _byLoad;

    /// <summary>The average number of tasks per member.</summary>
    public double Load => (double)_tasks.Count / _members.Count;

    public bool Has(TaskId task) => _tasks.Contains(task);

    public int CountOf(string memberId) => _counts[memberId];

    public void AddMember(string memberId)
    {
        _members.Add(memberId);
        _counts[memberId] = 0;
    }

    /// <summary>Assigns a task and returns the member's new task count.</summary>
    public int Add(string memberId, TaskId task)
    {
        _byLoad = null;
        return Count(memberId, task);
    }

    /// <summary>Assigns a task to the least loaded member. Returns that member and its new task count.</summary>
    public (string Member, int Count) AddToMinLoadMember(TaskId task)
    {
        if (_members.Count == 1)
        {
            return (_members[0], Count(_members[0], task));
        }

        if (_byLoad is null)
        {
            _byLoad = new BinaryHeap<(string Member, int Count)>((one, other) => one.Count.CompareTo(other.Count));
            foreach (string memberId in JavaHashOrder.Of(_members))
            {
                _byLoad.Add((memberId, _counts[memberId]));
            }
        }

        string min = _byLoad.Take().Member;
        int count = Count(min, task);
        _byLoad.Add((min, count));
        return (min, count);
    }

    private int Count(string memberId, TaskId task)
    {
        _tasks.Add(task);
        return ++_counts[memberId];
    }
}
