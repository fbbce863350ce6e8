using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Mirror;

/// <summary>Runs the commands for mirrors, of the tool and of the routes alike. Thread-safe.</summary>
internal sealed class MirrorService(KafkaNode node, MirrorLogins logins, TimeProvider time, ILogger logger)
    : IDisposable
{
    private readonly MirrorLead _lead = new(node, logins, time, logger);
    private readonly MirrorVerifications _verifications = new(node, logins, time);

    /// <inheritdoc cref="MirrorLead.Start"/>
    public void Start() => _lead.Start();

    public void Dispose() => _lead.Dispose();

    /// <summary>Runs the JSON of a command whose sender has the right of the message.</summary>
    public async Task<byte[]?> RespondAsync(OwnMessage message, byte[] json, RequestContext context)
    {
        var filter = context.TopicFilter;
        MirrorCaller caller = new(context.Actor, topic => filter?.Invoke(topic, 1) != false);
        await node.Environment.OtherThread;
        MirrorResult result = await GuardAsync(async () =>
        {
            MirrorCommand command = MirrorJson.Decode(json, MirrorJson.Default.MirrorCommand);
            if (message == OwnMessages.MirrorForward)
            {
                return await RunHereAsync(command);
            }

            return message == command.Message
                ? await RunAsync(command, caller)
                : new MirrorResult(ErrorCode.ClusterAuthorizationFailed, "The command needs ALTER on the cluster");
        });
        return MirrorJson.Encode(result);
    }

    /// <summary>Runs a command whose sender has the right for it.</summary>
    public async Task<MirrorResult> RunAsync(MirrorCommand command, MirrorCaller caller)
    {
        command = command with { TimeoutMs = Math.Clamp(command.TimeoutMs, 1, MirrorCommand.MaxTimeoutMs) };
        bool needsLead = command.Action
            is MirrorAction.Create or MirrorAction.Alter or MirrorAction.Promote or MirrorAction.Verify;
        MirrorResult result = await GuardAsync(() => needsLead ? RunAtLeadAsync(command) : RunHereAsync(command));
        foreach (NodeEvent done in MirrorEvent.Of(command, result))
        {
            node.Watching.Events.Add(done.By(caller.Author));
        }

        return result with { Mirrors = result.Mirrors?.ConvertAll(caller.ViewOf) };
    }

    private static async Task<MirrorResult> GuardAsync(Func<Task<MirrorResult>> run)
    {
        try
        {
            return await run();
        }
        catch (MirrorException error)
        {
            return new MirrorResult(error.Error, error.Message);
        }
        catch (Exception error) when (error is ArgumentException or InvalidDataException)
        {
            return new MirrorResult(ErrorCode.InvalidRequest, error.Message);
        }
    }

    private static MirrorResult NoLead() => new(
        ErrorCode.BrokerNotAvailable, "The broker that runs the mirrors does not respond. The command may have run");

    // Runs a command on the broker that runs the mirrors (MirrorLead). There a promotion can take turns with the rounds
    // of MirrorSync, and a repeated command finds its running comparison.
    private async Task<MirrorResult> RunAtLeadAsync(MirrorCommand command)
    {
        Backoff backoff = new(time, firstMs: 100, maxMs: 500) { TimeoutMs = command.TimeoutMs };
        MirrorResult result;
        do
        {
            result = MirrorLead.BrokerOf(node.Image) switch
            {
                null => NoLead(),
                int own when own == node.Config.NodeId => await RunHereAsync(command),
                int other => await ForwardAsync(other, command),
            };
        }
        while (result.Error == ErrorCode.BrokerNotAvailable && await backoff.WaitAsync());

        // The caller's next command may come to this node.
        await (result.Change is { } change && !command.IsDryRun ? CatchUpAsync(change.Mirror) : Task.CompletedTask);
        return result;
    }

    /// <summary>Waits until this node knows all earlier changes, if there is a controller to ask.</summary>
    private async Task CatchUpAsync(string mirror) => await node.Mirrors().Store.CatchUpAsync(new CopyOwner(mirror))
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

    private async Task<MirrorResult> ForwardAsync(int broker, MirrorCommand command)
    {
        if (node.Peers.ChannelTo(broker, "mirror-commands") is not { } channel)
        {
            return NoLead();
        }

        DescribeClusterRequest request = new()
        {
            UnknownTags = OwnMessages.MirrorForward.ToFields(MirrorJson.Encode(command)),
        };
        using RpcResult sent = await channel.SendAsync(request, short.MaxValue, command.Limit);
        return sent.Response switch
        {
            { } response when OwnMessages.MirrorForward.Response.Read(response.UnknownTags) is { } json =>
                MirrorJson.Decode(json, MirrorJson.Default.MirrorResult),
            DescribeClusterResponse { ErrorCode: ErrorCode.ClusterAuthorizationFailed } => new MirrorResult(
                ErrorCode.PolicyViolation, "This node needs CLUSTER_ACTION. Add its principal to super.users"),
            _ => NoLead(),
        };
    }

    private async Task<MirrorResult> RunHereAsync(MirrorCommand command)
    {
        if (command is { Action: MirrorAction.Status, Name: null })
        {
            return await StatusAsync(node.Image.Mirrors.Definitions.Values, command);
        }

        string name = command.Name ?? "";
        if (command.Action == MirrorAction.Create)
        {
            return await new MirrorCreation(node, logins, _lead, time).RunAsync(name, command);
        }

        MirrorDefinition mirror = await FindAsync(name);
        return command.Action switch
        {
            MirrorAction.Status => await StatusAsync([mirror], command),
            MirrorAction.Alter => await new MirrorAlteration(node, logins, _lead, time).RunAsync(mirror, command),
            MirrorAction.Promote => _lead.SyncOf(mirror) is { } sync
                ? await Switch().PromoteAsync(sync, _verifications.WatchFor(command))
                : NoLead(),
            MirrorAction.Verify => await _verifications.ContinueAsync(mirror, command),
            MirrorAction.Failover => await Switch().FailoverAsync(),
            MirrorAction.Delete => await Switch().DeleteAsync(await FindLateWritesAsync(mirror, command)),
            _ => new MirrorResult(ErrorCode.UnsupportedVersion, "This broker does not know the command. Upgrade it"),
        };

        MirrorSwitch Switch() => new(node, mirror, command, time);
    }

    private async Task<MirrorDefinition> FindAsync(string name)
    {
        if (!node.Image.Mirrors.Definitions.ContainsKey(name))
        {
            await CatchUpAsync(name); // another broker may have created it a moment ago
        }

        return node.Image.Mirrors.Definitions.GetValueOrDefault(name)
            ?? throw new MirrorException(ErrorCode.ResourceNotFound, $"There is no mirror '{name}'");
    }

    private async Task<MirrorResult> StatusAsync(IEnumerable<MirrorDefinition> mirrors, MirrorCommand command)
    {
        return new() { Mirrors = [.. await Task.WhenAll(mirrors.Select(OfAsync))] };

        async Task<MirrorStatus> OfAsync(MirrorDefinition mirror) =>
            (await FindLateWritesAsync(mirror, command)).AddTo(await MirrorStatuses.OfAsync(node, mirror));
    }

    private Task<LateWrites> FindLateWritesAsync(MirrorDefinition mirror, MirrorCommand command) =>
        new LateWrites(node, mirror).FindAsync(logins, command.TimeoutMs);
}
