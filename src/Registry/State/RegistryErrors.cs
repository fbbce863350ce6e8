using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>Confluent's error codes. The first three digits are the HTTP status.</summary>
public enum RegistryError
{
    BadRequest = 400,
    Forbidden = 403,
    NoRoute = 404,
    MethodNotAllowed = 405,
    NotAcceptable = 406,
    TooLarge = 413,
    UnsupportedMediaType = 415,
    EmptyBody = 422,
    SubjectNotFound = 40401,
    VersionNotFound = 40402,
    SchemaNotFound = 40403,
    SubjectSoftDeleted = 40404,
    SubjectNotSoftDeleted = 40405,
    VersionSoftDeleted = 40406,
    VersionNotSoftDeleted = 40407,
    LevelNotConfigured = 40408,
    ModeNotConfigured = 40409,
    IncompatibleSchema = 40901,
    ResourceAssociated = 40903,
    SubjectAssociated = 40904,
    InvalidSchema = 42201,
    InvalidVersion = 42202,
    InvalidCompatibility = 42203,
    InvalidMode = 42204,
    NotPermitted = 42205,
    ReferenceExists = 42206,
    InvalidSubject = 42208,
    SchemaTooLarge = 42209,
    InvalidRuleSet = 42210,
    ContextNotEmpty = 42211,
    InvalidAssociation = 42212,
    StoreFailed = 50001,
    TimedOut = 50002,
}

/// <param name="code">A <see cref="RegistryError"/>, or a plain HTTP status.</param>
public sealed class RegistryException(int code, string message) : Exception(message)
{
    public int Code => code;

    public int Status => code < 1000 ? code : code / 100;
}

/// <summary>Creates the exceptions that reject a request.</summary>
public static class RegistryErrors
{
    public static RegistryException With(this RegistryError error, string message) => new((int)error, message);

    internal static RegistryException NoRoute() => RegistryError.NoRoute.With("HTTP 404 Not Found");

    internal static RegistryException NoSubject(string subject) =>
        RegistryError.SubjectNotFound.With($"Subject '{subject}' not found.");

    internal static RegistryException NoVersion(int version) =>
        RegistryError.VersionNotFound.With($"Version {version} not found.");

    internal static RegistryException NoSchema(string? id = null) =>
        RegistryError.SchemaNotFound.With(id is null ? "Schema not found" : $"Schema {id} not found");

    internal static RegistryException EmptySchema() => RegistryError.InvalidSchema.With("Empty schema");

    internal static RegistryException Associated(string subject) =>
        RegistryError.SubjectAssociated.With($"An association already exists for subject '{subject}'");

    /// <summary>Runs an operation on a schema, and reports its format errors as an invalid schema.</summary>
    internal static T IfInvalid<T>(Func<T> operation)
    {
        try
        {
            return operation();
        }
        catch (FormatException error) when (error is not LimitException { Kind: LimitKind.Memory })
        {
            const string Prefix = "Invalid schema";
            bool hasPrefix = error.Message.StartsWith(Prefix, StringComparison.Ordinal);
            throw RegistryError.InvalidSchema.With(hasPrefix ? error.Message : $"{Prefix}: {error.Message}");
        }
    }
}
