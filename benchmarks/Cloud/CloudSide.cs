namespace KRaftSharp.Benchmarks.Cloud;

/// <summary>One column of <see cref="CloudFigures"/>.</summary>
/// <param name="Server">The command that runs a node, without its last word: the file of settings.</param>
internal sealed record CloudSide(string Name, string[] Server)
{
    public bool HasMirrors { get; init; }

    /// <summary>True to use the settings with which an operator would help Kafka.</summary>
    public bool IsTuned { get; init; }
}
