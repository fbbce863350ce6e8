using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft;

/// <summary>An immutable set of voters, sorted by id.</summary>
public sealed class VoterSet
{
    private readonly Voter[] _voters;

    public VoterSet(IEnumerable<Voter> voters)
    {
        _voters = [.. voters.OrderBy(voter => voter.Id)];
        for (int i = 1; i < _voters.Length; i++)
        {
            if (_voters[i].Id == _voters[i - 1].Id)
            {
                throw new ArgumentException($"voter {_voters[i].Id} is named twice", nameof(voters));
            }
        }
    }

    public static VoterSet Empty { get; } = new([]);

    public IReadOnlyList<Voter> All => _voters;

    public int Count => _voters.Length;

    public int Majority => (_voters.Length / 2) + 1;

    /// <summary>Creates a static voter set, which has no directory ids.</summary>
    public static VoterSet FromEndpoints(IEnumerable<PeerEndpoint> endpoints) =>
        new(endpoints.Select(endpoint => new Voter(new ReplicaKey(endpoint.NodeId, default), endpoint)));

    /// <summary>Creates a static voter set whose endpoints are unknown.</summary>
    public static VoterSet FromIds(IEnumerable<int> ids) =>
        FromEndpoints(ids.Distinct().Select(id => new PeerEndpoint(id, "", 0)));

    public bool Contains(int id) => TryGet(id, out _);

    /// <summary>True if a voter has the replica's id and, if it is known, its directory id.</summary>
    public bool IsVoter(ReplicaKey replica) => TryGet(replica.Id, out Voter? voter) && voter.Value.IsFor(replica);

    public bool TryGet(int id, [NotNullWhen(true)] out Voter? found)
    {
        foreach (Voter voter in _voters)
        {
            if (voter.Id == id)
            {
                found = voter;
                return true;
            }
        }

        found = null;
        return false;
    }

    /// <summary>Returns a set with the voter added or replaced.</summary>
    public VoterSet With(Voter voter) => new(_voters.Where(other => other.Id != voter.Id).Append(voter));

    public VoterSet Without(int id) => new(_voters.Where(voter => voter.Id != id));

    public bool HasSameIds(VoterSet other) => Count == other.Count && _voters.All(voter => other.Contains(voter.Id));

    /// <summary>True if the sets differ by at most one voter, so that any two majorities overlap.</summary>
    public bool MajoritiesOverlap(VoterSet other)
    {
        int onlyHere = _voters.Count(voter => !other.IsVoter(voter.Key));
        int onlyThere = other._voters.Count(voter => !IsVoter(voter.Key));
        return onlyHere + onlyThere <= 1;
    }

    /// <summary>The keys as Kafka prints them in its error messages.</summary>
    public override string ToString() => $"[{string.Join(", ", _voters.Select(voter => voter.Key.ToKafkaString()))}]";
}
