using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Mirrors;

/// <summary>Sends commands for mirrors to a broker.</summary>
internal sealed class MirrorCalls(ToolContext context) : IAsyncDisposable
{
    private KafkaAdmin? _admin;

    /// <exception cref="ToolException">The broker rejects the command, or does not know mirrors.</exception>
    public async Task<MirrorResult> RunAsync(MirrorCommand command, CancellationToken cancellation)
    {
        TimeSpan timeout = HttpLogin.TimeoutOf(context.Config(warns: false));
        command = command with { TimeoutMs = (int)Math.Min(timeout.TotalMilliseconds, MirrorCommand.MaxTimeoutMs) };
        _admin ??= await ConnectAsync(command.Limit, cancellation);
        byte[] json = await _admin.Cluster.AskAsync(command.Message, MirrorJson.Encode(command), cancellation)
            ?? throw new ToolException(
                "no broker of this cluster supports mirrors",
                "-b names the KRaftSharp cluster that gets the copy, and --source the other one");
        MirrorResult result = MirrorJson.Decode(json, MirrorJson.Default.MirrorResult);
        return result.Error == ErrorCode.None || result.Change is not null
            ? result
            : throw new ToolException(result.Message ?? "", HintFor(command, result.Error));
    }

    public ValueTask DisposeAsync() => _admin?.DisposeAsync() ?? default;

    public static string HintFor(MirrorCommand command, ErrorCode error) => (error, command.Action) switch
    {
        (ErrorCode.ResourceNotFound, _) => "'kraftsharp mirror status' lists the mirrors",
        (ErrorCode.DuplicateResource, _) => $"'kraftsharp mirror alter {command.Name}' changes it",
        (ErrorCode.BrokerNotAvailable, _) => "repeat the command; 'kraftsharp cluster health' shows what is down",
        (_, MirrorAction.Create) or (not ErrorCode.PolicyViolation, MirrorAction.Alter) =>
            "this cluster's brokers connect to --source, with the credentials in --source-config",
        _ => $"'kraftsharp mirror status {command.Name}' shows the state of each topic",
    };

    // The broker may work on the command for all of --timeout-ms, so the client for the command needs a longer timeout.
    // A first client with the usual timeout checks that the cluster responds at all, so that the user does not wait
    // longer than --timeout-ms for one that is down.
    private async Task<KafkaAdmin> ConnectAsync(TimeSpan limit, CancellationToken cancellation)
    {
        await using KafkaAdmin first = context.Admin();
        await first.Cluster.DescribeAsync(cancellation: cancellation);
        AdminOptions options = context.Config(warns: false).Build(AdminOptions.FromProperties);
        return KafkaAdmin.Create(options with { ApiTimeout = limit, RequestTimeout = limit });
    }
}
