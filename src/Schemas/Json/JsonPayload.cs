using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Checks that bytes are a document of a JSON Schema.</summary>
/// <param name="lenient">The shapes of the lenient reading (see <see cref="JsonResources.IsStrict"/>).</param>
internal sealed class JsonPayload(JsonShape lenient, string? title) : PayloadType(title)
{
    /// <summary>The shapes of the strict reading, if that differs.</summary>
    public JsonShape? Strict { get; set; }

    /// <summary>The reason if only the strict reading finds the schema invalid.</summary>
    public string? StrictError { get; set; }

    public override bool HasStrictRules => Strict is not null || StrictError is not null;

    private JsonShape Lenient => lenient;

    private JsonShape? Earlier { get; init; }

    public override PayloadType After(PayloadType earlier) =>
        new JsonPayload(lenient, Name)
        {
            Strict = Strict,
            StrictError = StrictError,
            Earlier = ((JsonPayload)earlier).Lenient,
        };

    public override string? Check(ReadOnlySpan<byte> payload, WorkLimit limit, bool isStrict = false) =>
        isStrict && HasStrictRules
            ? StrictError ?? CheckStrictly(payload, limit, isUserInput: false)?.Reason
            : CheckLeniently(payload, limit, isUserInput: false)?.Reason;

    public override bool PassesSerializers(ReadOnlySpan<byte> payload, WorkLimit limit) =>
        JsonValidator.Validate(lenient, payload, limit, isUserInput: false, asSerializers: true) is null;

    /// <summary>Refuses a document only if both readings do.</summary>
    public Misfit? CheckLeniently(ReadOnlySpan<byte> utf8, WorkLimit limit, bool isUserInput)
    {
        Misfit? mismatch = JsonValidator.Validate(lenient, utf8, limit, isUserInput, earlier: Earlier);
        return mismatch is null || Strict is null ? mismatch : CheckStrictly(utf8, limit, isUserInput);
    }

    // Only this reading may reach an unsupported pattern. As a mismatch, that leaves the decision to the lenient one.
    private Misfit? CheckStrictly(ReadOnlySpan<byte> utf8, WorkLimit limit, bool isUserInput)
    {
        const int StepsPerException = 200;
        try
        {
            return JsonValidator.Validate(Strict!, utf8, limit, isUserInput, earlier: Earlier);
        }
        catch (FormatException error) when (error is not LimitException)
        {
            limit.Step(StepsPerException);
            return error.Message;
        }
    }
}
