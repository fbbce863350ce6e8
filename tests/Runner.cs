using System.Runtime.CompilerServices;
using Xunit.Runner.Common;
using Xunit.v3;

[assembly: RegisterRunnerReporter(typeof(KRaftSharp.Tests.Running.LineReporter))]

// The order of the source. The default depends on the path of the clone, so tests that share a cluster could pass
// here and fail there.
[assembly: TestCollectionOrderer(typeof(UnorderedTestCollectionOrderer))]
[assembly: TestClassOrderer(typeof(UnorderedTestClassOrderer))]
[assembly: TestMethodOrderer(typeof(UnorderedTestMethodOrderer))]
[assembly: TestCaseOrderer(typeof(UnorderedTestCaseOrderer))]

namespace KRaftSharp.Tests;

internal static class WineRunner
{
    /// <summary>A skip is an exception. Wine can overflow the stack when one crosses the native frames of a reflection
    /// call that is interpreted.</summary>
    [ModuleInitializer]
    internal static void CompileReflectionUnderWine()
    {
        if (Portable.IsWine)
        {
            AppContext.SetSwitch("Switch.System.Reflection.ForceEmitInvoke", true);
        }
    }
}
