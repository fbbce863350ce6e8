namespace KRaftSharp.Client.Hosting;

/// <summary>A consumer service, as the start of its host and the health check see it.</summary>
internal interface IConsumerService
{
    /// <summary>The application's class that handles the records.</summary>
    Type Handler { get; }

    ServiceState State { get; }

    /// <summary>The group, topics and drain timeout that <c>HostStart</c> checks. Null for a service that subscribes by
    /// itself.</summary>
    WorkerPlan? Plan { get; }

    /// <summary>Sets the clock of the pauses between attempts, before the service starts.</summary>
    void UseClock(TimeProvider time);
}
