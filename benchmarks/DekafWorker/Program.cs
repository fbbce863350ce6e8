using KRaftSharp.Benchmarks.Clients;
using KRaftSharp.Benchmarks.DekafWorker;

await ClientWorker.RunAsync(
    load => load.IsText
        ? new DekafProduceClient<string>(load, new string('x', load.Bytes))
        : new DekafProduceClient<byte[]>(load, Workload.Payload(load.Bytes)),
    load => load.IsText ? new DekafConsumeClient<string, string>(load) : new DekafConsumeClient<byte[], byte[]>(load));
