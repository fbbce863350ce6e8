namespace KRaftSharp.Client;

/// <summary>Marks the <see cref="SynchronizationContext"/> of a simulation, which the client must not leave.</summary>
internal interface ISimulatedContext;
