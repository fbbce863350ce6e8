using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Conversions shared by the admin calls.</summary>
internal static class Items
{
    /// <summary>Drops the values from the results.</summary>
    public static async Task<IReadOnlyDictionary<TKey, Outcome>> WithoutValuesAsync<TKey>(
        this Task<IReadOnlyDictionary<TKey, Outcome<bool>>> results)
        where TKey : notnull =>
        (await results.NoContext()).ToDictionary(pair => pair.Key, Outcome (pair) => pair.Value);

    /// <summary>Returns the value of the only item, or throws its error.</summary>
    public static async Task<TValue> SingleValueAsync<TKey, TValue>(
        this Task<IReadOnlyDictionary<TKey, Outcome<TValue>>> results)
        where TKey : notnull => (await results.NoContext()).Values.Single().Value;

    /// <summary>Creates a result that carries only success or an error.</summary>
    public static Outcome<bool> Done(ErrorCode error, string? message = null) => Outcome.Of(error, message, true);
}
