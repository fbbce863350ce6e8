using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Operations;

/// <summary>Collects the responses of the controller and the brokers during a <see cref="UserRemoval"/>, and turns them
/// into the sentences that the CLI and the console show.</summary>
internal sealed class RemovalFindings(string user)
{
    private const string OtherSoftware = "is Apache Kafka";

    private readonly SortedSet<string> _mechanisms = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _tokens = new(StringComparer.Ordinal);
    private readonly SortedDictionary<int, Outcome<UserLoginsData?>> _brokers = [];
    private readonly Dictionary<int, (int Connections, int Sessions)> _counts = [];
    private UserRemovalData? _controller;

    public bool IsNodeLogin => Responses.Any(broker => broker.Logins.IsNodeLogin);

    /// <summary>True if new credentials or tokens appeared in every round.</summary>
    public bool IsRecreated { get; set; }

    private IEnumerable<(int Id, UserLoginsData Logins)> Responses =>
        from broker in _brokers
        where broker.Value is { IsOk: true, Value: not null }
        select (broker.Key, broker.Value.Value!);

    /// <param name="removal">Null if the controller does not know the request.</param>
    public void AddController(UserRemovalData? removal)
    {
        _controller = removal;
        _mechanisms.UnionWith(removal?.Mechanisms ?? []);
        _tokens.UnionWith(removal?.TokenIds ?? []);
    }

    public void AddMechanisms(IEnumerable<string> mechanisms) => _mechanisms.UnionWith(mechanisms);

    /// <summary>Adds a round. Only the last one decides whether a broker is done.</summary>
    /// <param name="results">A value is null if the broker does not know the request.</param>
    public void AddBrokers(IReadOnlyList<int> ids, IReadOnlyList<Outcome<UserLoginsData?>> results)
    {
        _brokers.Clear();
        foreach ((int id, Outcome<UserLoginsData?> result) in ids.Zip(results))
        {
            _brokers[id] = result;
        }

        // The highest count of any round is kept. A SCRAM user's console sessions end together with the credentials, so
        // only the dry run before the removal sees them.
        foreach ((int id, UserLoginsData logins) in Responses)
        {
            (int connections, int sessions) = _counts.GetValueOrDefault(id);
            _counts[id] = (Math.Max(connections, logins.Connections), Math.Max(sessions, logins.Sessions));
        }
    }

    public RemovedUser ToResult(bool isDryRun)
    {
        string[] failures = [.. Failures()];
        int connections = Responses.Sum(broker => _counts[broker.Id].Connections);
        int sessions = Responses.Sum(broker => _counts[broker.Id].Sessions);
        string amounts = $"{Count(_mechanisms.Count, "SCRAM credential")}, {Count(_tokens.Count, "token")}, "
            + $"{Count(connections, "connection")} and {Count(sessions, "console session")}";
        string summary = (isDryRun, failures.Length) switch
        {
            (true, _) => $"Removing user {user} would end {amounts}.",
            (_, > 0) => $"User {user} is not fully locked out. Ended {amounts}.",
            _ when _mechanisms.Count + _tokens.Count + connections + sessions == 0 =>
                $"User {user} has no SCRAM credential, token, connection or console session.",
            _ => $"Removed user {user}: ended {amounts}.",
        };
        return new RemovedUser(summary, [.. _mechanisms], [.. _tokens], connections, sessions, failures, [.. Notes()]);
    }

    private static string Count(int number, string noun) => $"{number} {noun}{(number == 1 ? "" : "s")}";

    private static string Named(string noun, IReadOnlyList<int> ids) =>
        $"{noun}{(ids.Count == 1 ? "" : "s")} {string.Join(", ", ids)}";

    private static string? FailureOf(int broker, Outcome<UserLoginsData?> result) => result switch
    {
        { IsOk: false } => $"Broker {broker} was not reached: {result.Text.TrimEnd('.')}. If it is still running, "
            + "it keeps the user's connections. Remove the user again when the broker responds.",
        { Value: null } => $"Broker {broker} {OtherSoftware}, which cannot close a user's connections. Restart it.",
        { Value.IsBehind: true } => $"Broker {broker} has not read the removal from the metadata yet, so the user can "
            + "still authenticate there. Remove the user again when the broker has caught up.",
        _ => null,
    };

    private IEnumerable<string> Failures()
    {
        if (_controller is null)
        {
            yield return $"The active controller {OtherSoftware}, where only the owner or a renewer can expire a "
                + "token. If the user has tokens, they stay valid. A new delegation.token.secret.key ends all tokens.";
        }

        if (IsRecreated)
        {
            yield return "The user received a new password or token several times during the removal. Stop the "
                + "program that does this, and remove the user again.";
        }

        foreach (string failure in _brokers.Select(broker => FailureOf(broker.Key, broker.Value)).OfType<string>())
        {
            yield return failure;
        }

        int[] plain = [.. Responses.Where(broker => broker.Logins.HasPlainPassword).Select(broker => broker.Id)];
        if (plain.Length > 0)
        {
            yield return $"The user can authenticate again with PLAIN. Delete user_{user} from the JAAS config of "
                + $"{Named("broker", plain)}, restart each, and remove the user again.";
        }
    }

    private IEnumerable<string> Notes()
    {
        if (Responses.SelectMany(broker => broker.Logins.OtherLogins).Distinct().ToList() is [_, ..] others)
        {
            yield return $"The cluster also accepts {string.Join(" and ", others)}. If the user has such credentials, "
                + "end it where it was issued, or add a DENY ACL.";
        }

        if (_controller?.SaslControllerIds is [_, ..] controllers)
        {
            yield return $"Direct connections to the dedicated {Named("controller", controllers)} stay open.";
        }

        if (_controller?.RenewableTokenIds is [_, ..] renewable)
        {
            yield return "The user is a renewer of tokens of other owners, and may have read their secrets. They "
                + $"stay valid: {string.Join(", ", renewable)}.";
        }

        if (_controller?.Acls is > 0 and int acls)
        {
            yield return $"The cluster keeps {Count(acls, "ACL")} for User:{user}. A new user of this name would get "
                + "the same permissions.";
        }
    }
}
