using System.Collections.Concurrent;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Faults;

/// <summary>The topics and groups that each client has used, to show why a fault has missed it. Thread-safe.</summary>
internal sealed class SeenClients
{
    private const int MaxDeeds = 100;
    private const int MaxShown = 12;

    private readonly ConcurrentDictionary<(string Client, Traffic Traffic, string Name), bool> _deeds = new();

    public void Note(ClientRequest request)
    {
        IEnumerable<string> names = request.Traffic switch
        {
            Traffic.Writes or Traffic.Reads => request.Partitions.Select(static partition => partition.Topic),
            Traffic.Commits => [request.Group ?? ""],
            _ => [],
        };
        foreach (string name in names)
        {
            (string, Traffic, string) deed = (request.ClientId, request.Traffic, name);
            if (!_deeds.ContainsKey(deed) && _deeds.Count < MaxDeeds)
            {
                _deeds[deed] = true;
            }
        }
    }

    public override string ToString() => _deeds.IsEmpty
        ? "no client of the application has written, read or committed; the calls of the test cluster meet no fault"
        : string.Join("; ", _deeds.Keys.Order().Take(MaxShown).Select(
            deed => $"client '{deed.Client}' has {WordsOf(deed.Traffic)} {deed.Name}"));

    private static string WordsOf(Traffic traffic) => traffic switch
    {
        Traffic.Writes => "written to",
        Traffic.Reads => "read",
        _ => "committed for group",
    };
}
