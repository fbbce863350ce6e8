using System.Diagnostics;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>The voter processes of one run of <see cref="EngineTrial"/>, with a directory that ends with them.
/// </summary>
internal sealed class TrialQuorum : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kraftsharp-quorum-");
    private readonly VoterProcess[] _voters;

    public TrialQuorum(string engine, int voters, int firstPort)
    {
        int[] ports = [.. Enumerable.Range(firstPort, voters)];
        _voters =
        [
            .. ports.Select((_, id) => new VoterProcess(engine, id, Path.Combine(_directory.FullName, $"{id}"), ports)),
        ];
    }

    /// <summary>Starts all voters, and waits until each has applied a first record.</summary>
    public async Task<(VoterProcess Leader, VoterProcess[] Followers)> StartAsync()
    {
        await RestartAsync(_voters);
        VoterProcess leader = await CommitOnLeaderAsync("first", _voters);
        foreach (VoterProcess voter in _voters)
        {
            await UntilAsync("a voter did not apply the first record", () => voter.HasAppliedAsync("first"));
        }

        return (leader, [.. _voters.Where(voter => voter != leader)]);
    }

    /// <summary>Starts these voters from their directories. A voter that still has a process is killed first.</summary>
    public static async Task RestartAsync(params VoterProcess[] voters)
    {
        Array.ForEach(voters, voter => voter.Dispose());
        await Task.WhenAll(voters.Select(voter => voter.LaunchAsync()));
        await Task.WhenAll(voters.Select(voter => voter.JoinAsync()));
    }

    /// <summary>Waits until one of these voters leads, and has committed and applied a new record. That leader has
    /// then applied all earlier records that the quorum still has.</summary>
    public static async Task<VoterProcess> CommitOnLeaderAsync(string name, params VoterProcess[] voters)
    {
        int turn = 0;
        VoterProcess leader = voters[0];
        await UntilAsync("no leader committed a record", async () =>
        {
            leader = voters[turn++ % voters.Length];
            return await leader.IsLeaderAsync() && await leader.TryCommitAsync(name);
        });
        await UntilAsync("the leader did not apply its record", () => leader.HasAppliedAsync(name));
        return leader;
    }

    public void Dispose()
    {
        Array.ForEach(_voters, voter => voter.Dispose());
        _directory.Delete(recursive: true);
    }

    private static async Task UntilAsync(string failure, Func<Task<bool>> condition)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (clock.Elapsed > Patience)
            {
                throw new IOException($"{failure} within {Patience.TotalSeconds} s");
            }

            await Task.Delay(20);
        }
    }
}
