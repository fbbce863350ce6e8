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

internal static class Runner
{
    [ModuleInitializer]
    internal static void Prepare() => Wine.RepairExceptions();
}
