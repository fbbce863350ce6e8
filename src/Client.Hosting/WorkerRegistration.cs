namespace KRaftSharp.Client.Hosting;

/// <summary>One call of <c>AddKafkaWorker</c> or <c>AddKafkaQueueWorker</c>. The package for Entity Framework Core
/// finds it later, and sets <c>CreateInbox</c> to give that worker an inbox.</summary>
internal sealed class WorkerRegistration(Type handler)
{
    public Type Handler => handler;

    public Func<IServiceProvider, IInbox>? CreateInbox { get; set; }
}
