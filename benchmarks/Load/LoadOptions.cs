using System.Globalization;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>The command line of the load generator; scripts/bench/load.sh describes it.</summary>
internal sealed record LoadOptions
{
    public string[] Servers { get; init; } = [];

    public string Topic { get; init; } = $"load-{Guid.NewGuid():N}";

    public int Partitions { get; init; } = 6;

    public short Replicas { get; init; } = 1;

    public short Acks { get; init; } = -1;

    public int RecordBytes { get; init; } = 100;

    public int BatchBytes { get; init; }

    public int InFlight { get; init; } = 5;

    /// <summary>The connections to each leader.</summary>
    public int Connections { get; init; } = 1;

    public int Megabytes { get; init; } = 100;

    public int Rate { get; init; } = 1000;

    public int Seconds { get; init; } = 10;

    public int WarmupSeconds { get; init; } = 2;

    public int Rounds { get; init; } = 3;

    public bool HasReaders { get; init; } = true;

    public int[] Pids { get; init; } = [];

    public string[] Admins { get; init; } = [];

    public string? Control { get; init; }

    public string? PidFile { get; init; }

    /// <exception cref="ArgumentException">An option is unknown, missing or out of range.</exception>
    public static LoadOptions Parse(string[] args) => args.Chunk(2).Aggregate(
        new LoadOptions(),
        (options, pair) => pair is [var name, var value]
            ? options.With(name, value)
            : throw new ArgumentException($"{pair[0]} needs a value")) is { Servers.Length: > 0 } parsed
        ? parsed
        : throw new ArgumentException("--servers is missing");

    private LoadOptions With(string name, string value)
    {
        return name switch
        {
            "--servers" => this with { Servers = value.Split(',', StringSplitOptions.TrimEntries) },
            "--topic" => this with { Topic = value },
            "--partitions" => this with { Partitions = Number(value, max: 1000) },
            "--replicas" => this with { Replicas = (short)Number(value, max: short.MaxValue) },
            "--acks" => this with { Acks = (short)(value == "all" ? -1 : Number(value, min: -1, max: 1)) },
            "--record" => this with { RecordBytes = Number(value) },
            "--batch" => this with { BatchBytes = Number(value) },
            "--in-flight" => this with { InFlight = Number(value, max: 1000) },
            "--connections" => this with { Connections = Number(value, max: 1000) },
            "--mb" => this with { Megabytes = Number(value) },
            "--rate" => this with { Rate = Number(value) },
            "--seconds" => this with { Seconds = Number(value) },
            "--warmup" => this with { WarmupSeconds = Number(value, min: 0) },
            "--rounds" => this with { Rounds = Number(value) },
            "--readers" => this with { HasReaders = Number(value, min: 0, max: 1) == 1 },
            "--admins" => this with { Admins = value.Split(',', StringSplitOptions.TrimEntries) },
            "--pids" => this with { Pids = [.. value.Split(',').Select(pid => Number(pid))] },
            "--control" => this with { Control = value },
            "--pid-file" => this with { PidFile = value },
            _ => throw new ArgumentException($"unknown option {name}"),
        };

        int Number(string text, int min = 1, int max = 100_000_000) =>
            int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max
                ? number
                : throw new ArgumentException($"{name} must be a number from {min} to {max}, not '{text}'");
    }
}
