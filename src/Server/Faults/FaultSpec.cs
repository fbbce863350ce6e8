using System.Text.Json.Serialization;
using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Faults;

/// <summary>A fault as a user asks for it. A selector that is null selects all.</summary>
/// <param name="Kind">The name of a <see cref="FaultKind"/>.</param>
/// <param name="Client">A client id.</param>
/// <param name="Times">The number of hits after which the fault ends.</param>
/// <param name="Cause">One of <see cref="FaultKind.Causes"/>.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)] // a misspelt selector would widen the fault
internal sealed record FaultSpec(
    string Kind, string? Topic = null, int? Partition = null, string? Group = null, string? Client = null,
    int? Times = null, string? Cause = null)
{
    public int? Node { get; init; }

    public int? Peer { get; init; }

    private IEnumerable<(string Name, object? Value)> Given => new (string Name, object? Value)[]
    {
        ("topic", Topic), ("partition", Partition), ("group", Group), ("client", Client), ("times", Times),
        ("cause", Cause), ("node", Node), ("peer", Peer),
    }.Where(static one => one.Value is not null);

    /// <exception cref="ArgumentException">The fault could not do what it says.</exception>
    public FaultRule ToRule()
    {
        FaultKind kind = FaultKind.All.FirstOrDefault(one => one.Name == Kind) ?? throw new ArgumentException(
            $"'{Kind}' is no kind of fault; use one of {string.Join(", ", FaultKind.All.Select(one => one.Name))}");
        return FindProblem(kind) is { } problem ? throw new ArgumentException(problem) : kind.Rule with
        {
            Topic = Topic,
            Partition = Partition,
            Group = Group,
            Client = Client,
            Times = Times ?? kind.Rule.Times,
            Error = Cause is null ? kind.Rule.Error : ErrorOfCause(),
            Node = Node,
            Peer = Peer,
        };
    }

    /// <summary>Returns words such as <c>refuse-writes (topic orders, times 2)</c>.</summary>
    public override string ToString() =>
        Given.Any() ? $"{Kind} ({string.Join(", ", Given.Select(field => $"{field.Name} {field.Value}"))})" : Kind;

    private string? FindProblem(FaultKind kind) => this switch
    {
        _ when Given.Select(field => field.Name).Except(kind.Fields).FirstOrDefault() is { } extra =>
            $"{Kind} takes no {extra}, only {string.Join(", ", kind.Fields)}",
        { Times: < 1 } => $"times must be 1 or more, not {Times}",
        { Partition: < 0 } => $"the partition must be 0 or more, not {Partition}",
        { Topic: "" } or { Group: "" } => "the name of a topic or a group cannot be empty",
        { Node: null } when kind == FaultKind.CutNode => $"{Kind} needs a node",
        { Node: not null } when Node == Peer => "a node cannot be partitioned from itself",
        _ => null,
    };

    private ErrorCode ErrorOfCause() =>
        FaultKind.Causes.FirstOrDefault(one => one.Name == Cause) is (not null, var error)
            ? error
            : throw new ArgumentException(
                $"'{Cause}' is no cause; use one of {string.Join(", ", FaultKind.Causes.Select(one => one.Name))}");
}

/// <summary>A fault that is in force.</summary>
internal sealed record FaultData(int Id, FaultSpec Fault, long Hits);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(FaultSpec))]
[JsonSerializable(typeof(FaultData))]
[JsonSerializable(typeof(IReadOnlyList<FaultData>))]
internal sealed partial class FaultJson : JsonSerializerContext;
