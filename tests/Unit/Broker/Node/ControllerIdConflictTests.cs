using KRaftSharp.Broker.Membership;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Node;

public sealed class ControllerIdConflictTests
{
    /// <summary>Each letter is the holder of the id in one image. This controller is m.</summary>
    [Theory]
    [InlineData("-xamamamamama", true)]
    [InlineData("aaaaaaaamaaaaaaam", false)]
    [InlineData("amxmxmxmxmxmx", false)]
    [InlineData("-m-m-m-m-m-m-", false)]
    public void Observe_Holders_StopOnlyTheLaterController(string holders, bool isProven)
    {
        ControllerIdConflict conflict = new(new Uuid(1, 'm'));
        foreach (char holder in holders)
        {
            conflict.Observe(holder == '-' ? null : new Uuid(1, holder));
        }

        Assert.Equal(isProven, conflict.IsProven);
    }
}
