using FsCheck.Xunit;
using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Tests.Property.Client.Sharing;

/// <summary>Share consumer guarantees under broker, connection and lock failures and any application
/// behaviour.</summary>
public sealed class ShareConsumerTests
{
    [Property(MaxTest = 150)]
    [Trait("Category", "Slow")]
    public void Explicit_AnyStory_EachRecordEndsOnce(int seed, byte partitions, bool limits) =>
        RunCase(seed, 1 + (partitions % 4), AcknowledgementMode.Explicit, limits);

    [Property(MaxTest = 100)]
    public void Implicit_AnyStory_EachRecordEndsOnce(int seed, byte partitions, bool limits) =>
        RunCase(seed, 1 + (partitions % 4), AcknowledgementMode.Implicit, limits);

    private static void RunCase(int seed, int partitions, AcknowledgementMode mode, bool limits)
    {
        SynchronizationContext? before = SynchronizationContext.Current;
        ScenarioContext context = new();
        SynchronizationContext.SetSynchronizationContext(context);
        try
        {
            new ShareScenario(seed, partitions, mode, limits, context).RunCase();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }
}
