namespace KRaftSharp.Quorum.Configs;

/// <summary>The declaration of one config.</summary>
/// <param name="Default">The default as written in a properties file, or null.</param>
/// <param name="Validator">The validator, or null to accept any value of the type.</param>
public sealed record ConfigKey(
    string Name,
    ConfigType Type,
    string? Default,
    ConfigValidator? Validator,
    string Doc)
{
    /// <summary>True if the key is hidden unless it is set.</summary>
    public bool IsInternal { get; init; }

    public UpdateMode UpdateMode { get; init; } = UpdateMode.ReadOnly;

    /// <summary>The broker configs that provide the default, highest precedence first.</summary>
    public IReadOnlyList<ConfigSynonym> Synonyms { get; init; } = [];

    /// <summary>True if the value must be hidden. An undeclared key could hold a secret too.</summary>
    public bool IsSensitive => Type is ConfigType.Password or ConfigType.Unknown;

    /// <summary>True for a list whose duplicates are dropped.</summary>
    public bool HasUniqueItems => Validator is ConfigValidator.UniqueList;

    /// <summary>Validates a value. Returns Kafka's error message or null.</summary>
    public string? Check(string? text) => ConfigValue.TryParse(this, text, out _, out string? error) ? null : error;
}
