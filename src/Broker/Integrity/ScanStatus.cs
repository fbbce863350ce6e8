namespace KRaftSharp.Broker.Integrity;

/// <summary>The state of a broker's scans for damage. The counts start with the process.</summary>
/// <param name="CompletedMs">The end of the last scan that has checked all logs, or null.</param>
/// <param name="Progress">The checked part of the running background scan, from 0 to 1, or null.</param>
/// <param name="DamagedLogs">The logs in which scans have met damage.</param>
/// <param name="RepairedLogs">The logs that were copied again, whoever found their damage.</param>
/// <param name="Failure">The reason why a scan has left out a file, until a later scan is complete.</param>
internal sealed record ScanStatus(
    long? CompletedMs = null, double? Progress = null, long ScannedBytes = 0, long DamagedLogs = 0,
    long RepairedLogs = 0, long RebuiltIndexes = 0, string? Failure = null);
