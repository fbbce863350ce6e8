using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Sends the requests of a <see cref="UserRemoval"/> for an HTTP caller.</summary>
internal sealed class UserCalls(KafkaGateway kafka) : IUserCluster
{
    public Task<IReadOnlyList<int>> ListBrokersAsync() =>
        Task.FromResult<IReadOnlyList<int>>([.. kafka.Image.Cluster.Brokers.Keys]);

    public async Task<T> CallControllerAsync<TResponse, T>(IApiMessage request, Func<TResponse, Outcome<T>> read)
        where TResponse : class, IApiMessage => (await kafka.CallAnyAsync(request, read)).Value;

    public async Task<Outcome<T>> CallBrokerAsync<TResponse, T>(
        int broker, IApiMessage request, Func<TResponse, Outcome<T>> read)
        where TResponse : class, IApiMessage
    {
        try
        {
            return await kafka.CallAsync(broker, request, read);
        }
        catch (AdminHttpException error)
        {
            return Outcome.Failed<T>(ErrorCode.BrokerNotAvailable, error.Message);
        }
    }
}
