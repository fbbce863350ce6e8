namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Chooses, for <see cref="HeterogeneousAssignment"/>, which subscriber of a topic gains the next partition
/// and which loses one.</summary>
/// <remarks>A member's load is its number of partitions, of all topics. The members with the lowest load form a level,
/// and take turns. With the loads 1, 1 and 2, the first two members gain a partition each. The level is then 2, and all
/// three take turns. The members with the highest load lose partitions in the same way. The caller owns the loads, and
/// updates them after each move.</remarks>
internal sealed class LoadLevels(int[] loads)
{
    private int[] _members = [];
    private int _low;
    private int _lowEnd;
    private int _lowTurn;
    private int _high;
    private int _highStart;
    private int _highEnd;
    private int _highTurn;

    /// <summary>True if no move can improve the balance.</summary>
    public bool IsEven => _high - _low <= 1;

    /// <summary>Starts on a topic. Returns the difference between the largest and the smallest load.</summary>
    public int Begin(List<int> subscribers)
    {
        _members = [.. subscribers.OrderBy(member => loads[member]).ThenBy(member => member)];
        int min = loads[_members[0]];
        int max = loads[_members[^1]];
        (_low, _lowEnd, _lowTurn) = (min - 1, 0, 0);
        (_high, _highStart, _highEnd, _highTurn) = (max + 1, _members.Length, _members.Length, _members.Length - 1);
        return max - min;
    }

    /// <summary>Returns the least loaded member and assumes that it gains a partition.</summary>
    public int NextToTake()
    {
        if (_lowTurn >= _lowEnd)
        {
            _low++;
            while (_lowEnd < _members.Length && loads[_members[_lowEnd]] == _low)
            {
                _lowEnd++;
            }

            _lowTurn = 0;
        }

        return _members[_lowTurn++];
    }

    /// <summary>Returns the most loaded member that satisfies <paramref name="holds"/> and assumes that it loses a
    /// partition. Returns -1 if there is none.</summary>
    public int NextToGive(Func<int, bool> holds)
    {
        while (true)
        {
            if (_highTurn < _highStart)
            {
                // If no member of this level had a partition to give, skip to the next lower load.
                _high = _highEnd <= _highStart && _highStart > 0 ? loads[_members[_highStart - 1]] : _high - 1;
                while (_highStart > 0 && loads[_members[_highStart - 1]] == _high)
                {
                    _highStart--;
                }

                _highTurn = _highEnd - 1;
            }

            if (_highTurn < 0)
            {
                return -1;
            }

            int member = _members[_highTurn];
            if (holds(member))
            {
                _highTurn--;
                return member;
            }

            _highEnd--;
            (_members[_highTurn], _members[_highEnd]) = (_members[_highEnd], _members[_highTurn]);
            _highTurn--;
        }
    }
}
