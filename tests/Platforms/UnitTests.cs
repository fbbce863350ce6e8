using System.Reflection;
using KRaftSharp.Tests.Unit.Log;
using KRaftSharp.Tests.Unit.Log.Remote;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace KRaftSharp.Platforms;

/// <summary>Runs the unit tests of the log, the storage and the system calls in this process.</summary>
/// <remarks><c>dotnet test</c> would need an SDK for the emulated platform.</remarks>
internal sealed class UnitTests : LongLivedMarshalByRefObject, IMessageSink
{
    private static readonly string[] Namespaces = ["KRaftSharp.Tests.Unit.Log.", "KRaftSharp.Tests.Unit.Platforms."];

    // Wine 8 lacks a call that .NET makes for each RSA key, and the libraries for qemu include no OpenSSL.
    private static readonly string[] TestsWithRsa =
    [
        $".{nameof(LayoutTests)}.",
        $".{nameof(RemoteLogTests.Read_FromAnyOffsetAndInEitherDirection_GivesTheBatchesWritten)}(seed: 0)",
    ];

    private readonly List<ITestCase> _cases = [];
    private readonly TaskCompletionSource<ITestAssemblyFinished> _finished = new();
    private readonly SemaphoreSlim _discovered = new(0);
    private int _errors;
    private int _leftOut;

    public static string Run()
    {
        UnitTests sink = new();
        Assembly assembly = typeof(LogManagerTests).Assembly;
        using XunitTestFramework framework = new(sink);
        ITestFrameworkDiscoverer discoverer = framework.GetDiscoverer(Reflector.Wrap(assembly));
        foreach (string name in assembly.GetExportedTypes().Select(type => type.FullName!)
            .Where(name => Namespaces.Any(space => name.StartsWith(space, StringComparison.Ordinal))))
        {
            discoverer.Find(name, includeSourceInformation: false, sink, new DefaultOptions());
            sink._discovered.Wait();
        }

        framework.GetExecutor(assembly.GetName()).RunTests(sink._cases, sink, new DefaultOptions());
        ITestAssemblyFinished result = sink._finished.Task.Result;
        int passed = result.TestsRun - result.TestsFailed - result.TestsSkipped;
        string summary = $"{passed} passed, {sink._errors} failed, {result.TestsSkipped + sink._leftOut} skipped";
        Assert.True(passed > 0 && sink._errors == 0, summary);
        return summary;
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestCaseDiscoveryMessage found when TestsWithRsa.Any(found.TestCase.DisplayName.Contains):
                _leftOut++;
                Progress.Say($"skipped {found.TestCase.DisplayName}: needs RSA keys");
                break;
            case ITestCaseDiscoveryMessage found:
                _cases.Add(found.TestCase);
                break;
            case IDiscoveryCompleteMessage:
                _discovered.Release();
                break;
            case ITestSkipped skipped:
                Progress.Say($"skipped {skipped.Test.DisplayName}: {skipped.Reason}");
                break;
            case IFailureInformation failure:
                Interlocked.Increment(ref _errors);
                Progress.Say($"FAILED {(message as ITestMessage)?.Test.DisplayName}: "
                    + $"{string.Join("; ", failure.Messages)}\n{string.Join('\n', failure.StackTraces)}");
                break;
            case ITestAssemblyFinished finished:
                _finished.SetResult(finished);
                break;
        }

        return true;
    }

    private sealed class DefaultOptions : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        public TValue GetValue<TValue>(string name) => default!;

        public void SetValue<TValue>(string name, TValue value) => throw new NotSupportedException(name);
    }
}
