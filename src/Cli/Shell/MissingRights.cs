using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.RegularExpressions;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli;

/// <summary>Remembers what the brokers have denied to a command, to name the missing ACL. Thread-safe.</summary>
internal sealed partial class MissingRights
{
    private readonly ConcurrentDictionary<(ErrorCode Error, string? Name), (Right Right, long Order)> _denied = new();
    private readonly ConcurrentDictionary<Uuid, string> _topics = new();
    private volatile ClientOptions? _client;
    private volatile string? _producedTopic;
    private long _order;

    public void OnResponse(ClientOptions client, IApiMessage request, IApiMessage response)
    {
        _client = client;
        (response as IApiResponse)?.VisitResults(
            new Visitor(this, client, request), (request as IOwnedRequest)?.Owner ?? default);
    }

    /// <summary>
    /// Records the permission whose lack has caused an error. A command also calls this if it knows the missing
    /// permission better than the denied request shows it.
    /// </summary>
    public void Note(ErrorCode error, AclOperation operation, AclResourceType type, string? name) =>
        _denied[(error, name)] = (new Right(operation, type, name), Interlocked.Increment(ref _order));

    /// <summary>Returns the user, the operation and the resource of a denial; null for another error.</summary>
    /// <param name="command">Such as <c>groups delete</c>.</param>
    public Diagnosis? Explain(string command, ErrorCode error, string message)
    {
        if (TypeOf(error) is not { } type)
        {
            return null;
        }

        string? user = UserOf(_client);
        Right? right = Stated(message, type) ?? _denied.Where(one => one.Key.Error == error).Select(one => one.Value)
            .OrderBy(one => (Fit(one.Right.Name, message), one.Order)).LastOrDefault().Right;
        if (right is null)
        {
            return new($"{user ?? "this user"} lacks a permission", "'kraftsharp events' shows it to an administrator");
        }

        AclOperation operation = right.Operation == AclOperation.Describe
            ? NeededOperations.AfterLookup(command, right.Type)
            : right.Operation;
        string kind = JsonNamingPolicy.KebabCaseLower.ConvertName($"{right.Type}");
        (string resource, string option) = right switch
        {
            { Type: AclResourceType.Cluster } => ("the cluster", "--cluster"),
            { Name: { } name } => ($"{kind.Replace('-', ' ')} '{name}'", $"--{kind} {Quote(name)}"),
            _ => ($"a {kind.Replace('-', ' ')}", $"--{kind} NAME"),
        };

        string lookup = user is null
            ? "only the broker knows the NAME of this user, which 'kraftsharp events' shows with the denial; "
            : "";

        // The broker sends the same error if a DENY rule matches. One more ACL would not help then, so the hint names
        // that case too.
        return new(
            $"{user ?? "this user"} lacks {JsonNamingPolicy.SnakeCaseUpper.ConvertName($"{operation}")} on {resource}",
            lookup
            + "unless a DENY rule forbids it ('kraftsharp acls list --deny'), an administrator may allow it with: "
            + $"kraftsharp acls add --principal {Quote(user ?? "User:NAME")} "
            + $"--operation {JsonNamingPolicy.KebabCaseLower.ConvertName($"{operation}")} {option}");
    }

    // Rates how well the name of a denied resource fits an error message, to choose among several denials. The longest
    // name that the message contains wins, because one name can be a part of another.
    private static int Fit(string? name, string message) => name switch
    {
        null => -1,
        _ => Regex.IsMatch(message, $@"(?<![\w.-]){Regex.Escape(name)}(?![\w.])") ? name.Length : 0,
    };

    private static AclResourceType? TypeOf(ErrorCode error) => error switch
    {
        ErrorCode.TopicAuthorizationFailed => AclResourceType.Topic,
        ErrorCode.GroupAuthorizationFailed => AclResourceType.Group,
        ErrorCode.TransactionalIdAuthorizationFailed => AclResourceType.TransactionalId,
        ErrorCode.ClusterAuthorizationFailed => AclResourceType.Cluster,
        _ => null,
    };

    /// <summary>
    /// Returns the principal of the client, or null if only the broker knows it, as for a token. That includes a
    /// certificate and a Kerberos principal: the broker can map them by its own rules, or not ask for the certificate.
    /// </summary>
    private static string? UserOf(ClientOptions? client) => client switch
    {
        null => null,
        { UsesSasl: true, Sasl: { IsDelegationToken: false, UserName: [_, ..] name } sasl }
            when sasl.Mechanism is SaslMechanism.Plain or SaslMechanism.ScramSha256 or SaslMechanism.ScramSha512 =>
            $"User:{name}",
        { UsesSasl: true } or { UsesTls: true, Tls.ClientCertificate: not null } => null,
        _ => "User:ANONYMOUS",
    };

    /// <summary>Reads the right from the message of a dry run, or of a broker that names it.</summary>
    private static Right? Stated(string message, AclResourceType type) =>
        Needs().Match(message) is { Success: true, Groups: var found }
        && Enum.TryParse(found[1].Value.Replace("_", "", StringComparison.Ordinal), true, out AclOperation operation)
            ? new(operation, type, found[2].Success ? found[2].Value : null)
            : null;

    private static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || "._-:=,@/".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex("needs ([A-Z_]+) on (?:the cluster|(?:topic|group) '(.*)')")]
    private static partial Regex Needs();

    private sealed record Right(AclOperation Operation, AclResourceType Type, string? Name);

    private sealed class Visitor(MissingRights rights, ClientOptions client, IApiMessage request) : IResultVisitor
    {
        public void Visit(in ResultPlace place, ErrorCode errorCode, string? message)
        {
            // Fetch and Produce name a topic only by its id, so remember the names from the Metadata responses.
            if (request.Key == ApiKey.Metadata && place is { Topic: [_, ..] topic, TopicId.IsZero: false })
            {
                rights._topics.TryAdd(place.TopicId, topic);
                rights._producedTopic = client is ProducerOptions ? topic : rights._producedTopic;
            }

            if (errorCode == ErrorCode.ClusterAuthorizationFailed && client is ProducerOptions)
            {
                // A producer needs WRITE on some topic to get its producer id (KIP-679). Without it, the broker reports
                // a denial on the cluster, but the permission to add is WRITE on the topic.
                rights.Note(errorCode, AclOperation.Write, AclResourceType.Topic, rights._producedTopic);
            }
            else if (TypeOf(errorCode) is { } type && NeededOperations.Of(client, request, type) is { } operation)
            {
                string?[] names = type switch
                {
                    AclResourceType.Topic => [place.Topic, rights._topics.GetValueOrDefault(place.TopicId), place.Name],
                    AclResourceType.Group => [place.Group, place.Name, (request as FindCoordinatorRequest)?.Key],
                    AclResourceType.TransactionalId =>
                        [place.TransactionalId, place.Name, (request as FindCoordinatorRequest)?.Key],
                    _ => [],
                };
                rights.Note(errorCode, operation, type, Array.Find(names, name => !string.IsNullOrEmpty(name)));
            }
        }
    }
}
