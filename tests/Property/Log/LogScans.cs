using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>Scans of a log that nothing else uses.</summary>
internal static class LogScans
{
    public static List<Finding> Scan(this PartitionLog log)
    {
        List<Finding> findings = [];
        LogVerification check = new(new CleanerTarget(log, static action => action()), 0, findings.Add);
        while (!check.IsDone)
        {
            Task step = check.StepAsync();
            Assert.True(step.IsCompletedSuccessfully, step.Exception?.ToString());
        }

        return findings;
    }
}
