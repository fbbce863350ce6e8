using KRaftSharp.Client;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>The failure that a sweep injects into a step which the test has announced with <c>StepAsync</c>. It is
/// transient, so that a service does not blame the record that it is handling.</summary>
internal sealed class StepTimeoutException(string step)
    : TimeoutException($"the sweep has let the step '{step}' time out"), ITransientError
{
    public bool IsTransient => true;
}
