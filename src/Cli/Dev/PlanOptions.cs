using System.Text.Json;
using System.Text.Json.Serialization;

namespace KRaftSharp.Cli.Dev;

/// <summary>The options that shape a cluster; null if not given. The folder keeps them for later commands.</summary>
/// <param name="Lines">The text of <c>--config</c>.</param>
internal sealed record PlanOptions(
    int? Nodes = null, int? PortBase = null, int? ControllerBase = null, int? AdminBase = null, int? PortStep = null,
    bool IsSeparate = false, string? Lines = null, string? Release = null)
{
    /// <summary>Returns null for a cluster that an older release has created.</summary>
    public static PlanOptions? Load(ClusterFolder folder)
    {
        try
        {
            return File.Exists(folder.OptionsFile)
                ? JsonSerializer.Deserialize(File.ReadAllText(folder.OptionsFile), DevJson.Default.PlanOptions)
                : null;
        }
        catch (JsonException)
        {
            throw new DevException($"{folder.OptionsFile} is corrupt: delete it, and give the options again");
        }
    }

    public void Save(ClusterFolder folder) =>
        File.WriteAllText(folder.OptionsFile, JsonSerializer.Serialize(this, DevJson.Default.PlanOptions));

    /// <summary>Adds the defaults. The other ports follow the port base, so that it alone moves a cluster.</summary>
    public ClusterPlan ToPlan()
    {
        int port = PortBase ?? ClusterPlan.DefaultPortBase;
        return new ClusterPlan(
            Nodes ?? ClusterPlan.DefaultNodes, port, ControllerBase ?? port + 1,
            AdminBase ?? (port == ClusterPlan.DefaultPortBase ? ClusterPlan.DefaultAdminBase : port + 2),
            PortStep ?? ClusterPlan.DefaultPortStep)
        {
            IsSeparate = IsSeparate,
            MoreLines = Lines ?? "",
        };
    }

    /// <summary>Names the given ports and the release that differ from those of a cluster.</summary>
    public IEnumerable<string> Conflicts(PlanOptions stored)
    {
        ClusterPlan plan = stored.ToPlan();
        (string Name, object? Given, object Own)[] options =
        [
            ("--port-base", PortBase, plan.PortBase), ("--controller-port-base", ControllerBase, plan.ControllerBase),
            ("--admin-port-base", AdminBase, plan.AdminBase), ("--port-step", PortStep, plan.PortStep),
            ("--release-version", Release, stored.Release ?? "at its default"),
        ];
        return options.Where(one => one.Given?.Equals(one.Own) == false)
            .Select(one => $"{one.Name} {one.Own}, not {one.Given}");
    }
}

[JsonSerializable(typeof(PlanOptions))]
internal sealed partial class DevJson : JsonSerializerContext;
