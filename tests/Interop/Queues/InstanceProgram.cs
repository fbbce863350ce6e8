namespace KRaftSharp.Tests.Interop.Queues;

/// <summary>Runs one instance of a soak's service. The soak scripts also compile the files <c>*Instance*.cs</c> with
/// the client of an earlier release, so these use only its public API.</summary>
internal static class InstanceProgram
{
    public static Task RunAsync(string[] arguments) => arguments switch
    {
        [QueueInstance.Name, var bootstrap] => QueueInstance.RunAsync(bootstrap),
        [WorkerInstance.Name, var bootstrap] => WorkerInstance.RunAsync(bootstrap),
        _ => throw new ArgumentException($"usage: instance {QueueInstance.Name}|{WorkerInstance.Name} BOOTSTRAP"),
    };
}
