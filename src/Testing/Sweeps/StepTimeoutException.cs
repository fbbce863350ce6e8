using KRaftSharp.Client;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>The failure of an announced step. It is transient, so that no service takes its record for a bad one.
/// </summary>
internal sealed class StepTimeoutException(string step)
    : TimeoutException($"the sweep has let the step '{step}' time out"), ITransientError
{
    public bool IsTransient => true;
}
