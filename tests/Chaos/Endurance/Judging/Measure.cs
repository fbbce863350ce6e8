namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>A quantity that must not drift upward.</summary>
/// <param name="Slack">The rise that a healthy node may show, in the unit of the measure.</param>
/// <param name="Share">A further allowed rise, as a fraction of the first level.</param>
internal sealed record Measure(string Name, double Slack, double Share);
