using System.Text.Json;

namespace KRaftSharp.Chaos.Report;

/// <summary>The needed fields of /v1/overview.</summary>
internal sealed record Overview(int? Controller, int Epoch, int Alive, int UnderReplicated, int Offline)
{
    /// <summary>The number of partitions that each broker leads.</summary>
    public required IReadOnlyDictionary<int, int> Leads { get; init; }

    public required bool IsGreen { get; init; }

    public static Overview Of(JsonElement root)
    {
        Dictionary<int, int> leads = [];
        int alive = 0;
        foreach (JsonElement broker in root.GetProperty("brokers").EnumerateArray())
        {
            leads[broker.GetProperty("id").GetInt32()] = broker.GetProperty("leads").GetInt32();
            alive += broker.GetProperty("state").GetString() == "alive" ? 1 : 0;
        }

        JsonElement partitions = root.GetProperty("partitions");
        JsonElement controller = root.GetProperty("controller");
        return new Overview(
            controller.ValueKind == JsonValueKind.Number ? controller.GetInt32() : null,
            root.GetProperty("epoch").GetInt32(),
            alive,
            partitions.GetProperty("under_replicated").GetInt32(),
            partitions.GetProperty("offline").GetInt32())
        {
            Leads = leads,
            IsGreen = root.GetProperty("health").GetProperty("status").GetString() == "Green",
        };
    }
}
