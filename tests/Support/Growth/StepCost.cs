namespace KRaftSharp.Tests.Growth;

internal sealed record StepCost(long Reads, long ReadBytes, long WrittenBytes, long AllocatedBytes, TimeSpan CpuTime);
