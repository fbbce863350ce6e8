// Parallel clusters would compete for CPU and disturb the timing of the tests.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
