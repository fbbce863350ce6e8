using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Metadata;

/// <summary>Sends one request to one broker after another, for as long as the caller asks for further responses.
/// </summary>
/// <remarks>A broker that loses power closes no connection, so a lookup would wait for its whole timeout although any
/// other broker could answer. So a request that changes nothing also goes to the next broker after a second.</remarks>
/// <param name="time">The clock of that second; null if the request must go to one broker at a time.</param>
internal sealed class BrokerRace(
    List<BrokerAddress> candidates, Func<BrokerAddress, Task<BrokerResponse>> send, TimeProvider? time) : IDisposable
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);

    private readonly List<(BrokerAddress Address, Task<BrokerResponse> Response)> _open = [];
    private int _next;

    public static bool IsSafeToRepeat(IApiMessage request) => request is MetadataRequest or FindCoordinatorRequest
        or DescribeClusterRequest { UnknownTags: null } or DescribeTopicPartitionsRequest
        or DescribeConfigsRequest { UnknownTags: null } or DescribeAclsRequest
        or InitProducerIdRequest { TransactionalId: null };

    /// <summary>Returns the next response or failure, or null if all brokers have been tried.</summary>
    public async ValueTask<(BrokerAddress Address, BrokerResponse Response)?> NextAsync()
    {
        while (_next < candidates.Count || _open.Count > 0)
        {
            if (_next < candidates.Count && !_open.Exists(call => call.Response.IsCompleted))
            {
                BrokerAddress address = candidates[_next++];
                _open.Add((address, send(address)));
            }

            Task any = Task.WhenAny(_open.Select(call => call.Response));
            await (time is null || _next == candidates.Count ? any : any.WaitAsync(HeadStart, time)).Settled();
            if (_open.FindIndex(call => call.Response.IsCompleted) is >= 0 and int ended)
            {
                (BrokerAddress from, Task<BrokerResponse> response) = _open[ended];
                _open.RemoveAt(ended);
                return (from, await response.NoContext());
            }
        }

        return null;
    }

    /// <summary>Discards the responses that are still to come.</summary>
    public void Dispose() => _open.ForEach(call => _ = DiscardAsync(call.Response));

    private static async Task DiscardAsync(Task<BrokerResponse> late) => (await late.NoContext()).Dispose();
}
