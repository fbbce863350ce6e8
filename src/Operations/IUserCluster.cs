using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Operations;

/// <summary>The requests that a <see cref="UserRemoval"/> needs. The CLI and the HTTP routes each implement them, with
/// the rights of their caller.</summary>
public interface IUserCluster
{
    /// <summary>Returns the registered brokers, also the fenced ones: they can still have connections.</summary>
    Task<IReadOnlyList<int>> ListBrokersAsync();

    /// <summary>Sends a request that any broker forwards to the controller. Throws if there is no response.</summary>
    Task<T> CallControllerAsync<TResponse, T>(IApiMessage request, Func<TResponse, Outcome<T>> read)
        where TResponse : class, IApiMessage;

    /// <summary>Makes one attempt at one broker. A missing response is returned as an error.</summary>
    Task<Outcome<T>> CallBrokerAsync<TResponse, T>(int broker, IApiMessage request, Func<TResponse, Outcome<T>> read)
        where TResponse : class, IApiMessage;
}
