using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.Brokers;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller;

/// <summary>Decides a request with the controller's own logic, and drops the records. So a dry run needs no second
/// copy of the checks. Thread-safe.</summary>
/// <param name="wallClockMs">Returns the time in milliseconds since the Unix epoch.</param>
public sealed class ControllerDryRun(ControllerOptions options, Func<long> wallClockMs)
{
    /// <summary>Returns the response of a controller whose metadata is <paramref name="image"/>.</summary>
    public IApiMessage Respond(MetadataImage image, IApiMessage request, string principal)
    {
        ControllerState state = new(options, new Prng(0))
        {
            Image = image,
            WallClockMs = wallClockMs,
            ReceivesReports = false,
        };
        ControllerRequestContext context = new(request.HighestVersion, -1, Principal: principal);
        return new ControllerDecisions(state, new BrokerSessions(options.BrokerSessionTimeoutMs))
            .Decide(context, request, image.Provenance.EndOffset, 0).Response!;
    }
}
