using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Server.Faults;

/// <summary>Injects faults into the requests of clients, so that users can test how their applications cope. The test
/// cluster and <c>kraftsharp dev</c> both use it.</summary>
/// <remarks>It sees each request before its handler, and applies the oldest <see cref="Fault"/> whose rule selects it.
/// For example, <c>lose-ack</c> lets the broker store a write, and then closes the connection, so that the producer
/// must send it again. See docs/develop/testing.md.</remarks>
/// <param name="faults">Returns the faults in force, as the same list until they change.</param>
internal sealed class FaultInterceptor(Func<IReadOnlyList<Fault>> faults, TimeProvider time)
{
    /// <summary>False for the requests between nodes, which no rule of this class hits.</summary>
    public static bool IsOfClient(RequestContext context, IApiMessage request) =>
        context.Connection.Kind == ListenerKind.Broker && !ClientTraffic.HasNodeMark(context, request);

    /// <summary>True if a response reports no error.</summary>
    public static bool IsSuccess(IApiMessage? response) =>
        response is not null && ResponseResults.Of(response).TrueForAll(static one => one.Error == ErrorCode.None);

    public ValueTask<IApiMessage?> InterceptAsync(ClientRequest request) =>
        request.Message is FetchRequest or ShareFetchRequest ? FetchAsync(request) : ApplyAsync(request, faults());

    private static async ValueTask<IApiMessage?> DropResponseAsync(
        ClientRequest request, Func<IApiMessage?, bool> drops)
    {
        IApiMessage? response = await request.RunAsync();
        return drops(response) ? request.Close() : response;
    }

    // A fetch can be parked while a fault begins, and must not deliver the records that the test writes after that. So
    // if a new fault applies when the fetch returns, its response is dropped, and it is handled again.
    private async ValueTask<IApiMessage?> FetchAsync(ClientRequest request)
    {
        IReadOnlyList<Fault> before = faults();
        ValueTask<IApiMessage?> handling = ApplyAsync(request, before);

        // End a parked fetch early if another kind of request waits behind it. After a commit has lost its connection,
        // librdkafka 2.16 can retry it for minutes if its search for the coordinator waits behind a fetch. A test would
        // blame the application for that.
        request.Context.GiveWay = request.Context.OnAbandoned;
        IApiMessage? response = await handling;
        IReadOnlyList<Fault> now = faults();
        return now != before && now.Except(before).Any(one => one.Rule.Api is null && IsAimed(one, request))
            ? await FetchAsync(request)
            : response;
    }

    private static bool IsAimed(Fault fault, ClientRequest request) => fault.CanHit && fault.Rule.AimsAt(request);

    private ValueTask<IApiMessage?> ApplyAsync(ClientRequest request, IReadOnlyList<Fault> all)
    {
        for (int i = 0; i < all.Count; i++)
        {
            Fault fault = all[i];
            if (IsAimed(fault, request) && Refusals.IsOfFetchedPartitions(fault.Rule, request))
            {
                // A fetch within a session need not name its partitions, so the fault could not select them. Make the
                // client give up its session, and create no new one. It then names all partitions in each fetch.
                var fetch = (FetchRequest)request.Message;
                if (fetch.SessionEpoch > 0)
                {
                    return new(new FetchResponse { ErrorCode = ErrorCode.FetchSessionIdNotFound });
                }

                fetch.SessionEpoch = -1;
            }

            if (fault.CanHit && fault.Rule.Selects(request) && !HasNothingToRefuse(fault.Rule, request)
                && (fault.Rule.Effect == FaultEffect.LoseAcknowledgement || fault.TryHit()))
            {
                return ApplyAsync(request, fault);
            }
        }

        return request.RunAsync();
    }

    private static bool HasNothingToRefuse(FaultRule rule, ClientRequest request) =>
        rule.Effect == FaultEffect.Refuse && request.Message is MetadataRequest { Topics: [] };

    private ValueTask<IApiMessage?> ApplyAsync(ClientRequest request, Fault fault) => fault.Rule.Effect switch
    {
        FaultEffect.Refuse => Refusals.RefuseAsync(request, fault.Rule),
        FaultEffect.Hold => request.AfterAsync(
            request.WaitWhileAsync(() => !fault.IsHealed, time), () => InterceptAsync(request)),
        FaultEffect.Delay => request.AfterAsync(DelayAsync(fault.Rule.Delay), request.RunAsync),
        FaultEffect.DropResponse => DropResponseAsync(request, static _ => true),
        FaultEffect.LoseAcknowledgement =>
            DropResponseAsync(request, response => IsSuccess(response) && fault.TryHit()),
        _ => new(request.Close()),
    };

    private async Task<bool> DelayAsync(TimeSpan delay)
    {
        await Task.Delay(delay > TimeSpan.Zero ? delay : TimeSpan.Zero, time);
        return true;
    }
}
