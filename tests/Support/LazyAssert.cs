namespace KRaftSharp.Tests;

/// <summary>Assertions for loops. An exception's text has a stack trace, which takes longer to make than most cases
/// take to run, so the message is made only after a failure.</summary>
internal static class LazyAssert
{
    public static void True(bool condition, Func<string> message)
    {
        if (!condition)
        {
            Assert.Fail(message());
        }
    }
}
