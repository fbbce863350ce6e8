// Parallel clusters would compete for CPU and disturb the timing of the tests.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]

// Most of these tests need other programs, or bash. The default tier takes only those with the category Smoke.
[assembly: Trait("Category", "Slow")]
