using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Applies the effects of a registration that are not metadata records. It starts or removes the broker's
/// session, writes to the server log, and reports a rejected broker to the cluster's health.</summary>
internal sealed class RegistrationTracker(
    ControllerState state, BrokerSessions sessions, ILogger logger, ConditionBoard conditions)
{
    public void OnDecision(in ControllerRequestContext context, IApiMessage request, IApiMessage response, long nowMs)
    {
        if (request is BrokerRegistrationRequest registration && response is BrokerRegistrationResponse result)
        {
            string subject = $"broker {registration.BrokerId}";
            if (result.ErrorCode == ErrorCode.None)
            {
                sessions.Touch(registration.BrokerId, result.BrokerEpoch, context.ConnectionId, nowMs);
                state.Reports.Registered(registration.BrokerId);
                conditions.Clear(FailureCodes.RegistrationRejected, subject);

                // The broker of this node logs its epoch itself.
                LogLevel level = registration.BrokerId == state.Options.NodeId ? LogLevel.Debug : LogLevel.Information;
                ControllerLogMessages.BrokerRegistered(
                    logger, level, state.Options.NodeId, registration.BrokerId, result.BrokerEpoch);
            }
            else
            {
                // After a crash, the broker is rejected as a duplicate until its previous session has ended. That is
                // normal, so it may last one session longer than other rejections before it is reported.
                bool waits = result.ErrorCode == ErrorCode.DuplicateBrokerRegistration;
                string error = ErrorCodes.KafkaName(result.ErrorCode);
                string cause = $"The controller rejects {subject} with {error}";
                conditions.Raise(FailureCodes.RegistrationRejected, subject, new(cause)
                {
                    PatienceMs = waits ? ConditionKind.RefusalMs + state.Options.BrokerSessionTimeoutMs : null,
                });
            }
        }
        else if (request is UnregisterBrokerRequest removal && state.Image.Cluster.Broker(removal.BrokerId) is null)
        {
            sessions.Remove(removal.BrokerId);
        }
    }
}
