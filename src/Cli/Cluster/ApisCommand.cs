using System.CommandLine;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Cluster;

/// <summary>The hidden command <c>apis</c>: a Markdown table of the broker's API versions beside Kafka's.</summary>
/// <remarks>A test compares the output with the table in the docs.</remarks>
internal static class ApisCommand
{
    public static Command Create(ClusterOptions options)
    {
        Command command = new("apis", "Print the broker's supported APIs as a Markdown table") { Hidden = true };
        return options.AddTo(command).Run(options, async (context, admin, cancellation) =>
        {
            TextWriter output = context.Configuration.Output;
            Dictionary<ApiKey, ApiRange> served = (await admin.Cluster.DescribeApisAsync(cancellation)).ToDictionary(
                api => api.Key);
            output.WriteLine("| API | key | versions here | versions of Kafka 4.4 |");
            output.WriteLine("|---|---|---|---|");
            List<string> missing = [];
            List<string> notOffered = [];
            foreach (ApiInfo api in ApiTable.All.Where(api => api.Listeners.HasFlag(ApiListeners.Broker)))
            {
                if (served.TryGetValue(api.Key, out ApiRange range))
                {
                    output.WriteLine($"| {api.Name} | {(short)api.Key} | {Range(range.MinVersion, range.MaxVersion)} "
                        + $"| {Range(api.LowestVersion, api.HighestVersion)} |");
                }
                else if (api.Key is ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry)
                {
                    notOffered.Add(api.Name);
                }
                else
                {
                    missing.Add(api.Name);
                }
            }

            output.WriteLine();
            output.WriteLine($"Not yet: {(missing.Count == 0 ? "nothing" : string.Join(", ", missing))}.");
            if (notOffered.Count > 0)
            {
                output.WriteLine($"With a receiver of client metrics, as in Kafka: {string.Join(", ", notOffered)}.");
            }
        });
    }

    private static string Range(short lowest, short highest) => lowest == highest ? $"{lowest}" : $"{lowest}-{highest}";
}
