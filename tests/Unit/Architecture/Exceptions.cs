namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>
/// Every exception from the size rules: one entry, one reason. A stale entry fails the test that reads it.
/// </summary>
internal static class Exceptions
{
    /// <summary>Files that are pure tables: rows of facts, no logic.</summary>
    public static readonly IReadOnlyDictionary<string, string> Tables = new Dictionary<string, string>
    {
        ["src/Protocol/Errors/ErrorMessages.cs"] = "one sentence an error code",
        ["src/Quorum/Configs/BrokerConfigTable.cs"] = "one row for each broker key",
    };

    /// <summary>Methods beyond 70 lines, as "file: Method".</summary>
    public static readonly IReadOnlyDictionary<string, string> LongMethods = new Dictionary<string, string>
    {
    };

    /// <summary>Types whose constructor takes more than 8 parameters, as "file: Type".</summary>
    public static readonly IReadOnlyDictionary<string, string> WideConstructors = new Dictionary<string, string>
    {
    };
}
