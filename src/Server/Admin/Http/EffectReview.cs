using System.Globalization;
using KRaftSharp.Operations.Effects;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Applies the <see cref="Effect"/>s that a change would have to its HTTP request. A mistake is rejected with
/// 400, and harm with 409 unless the caller adds <c>force=true</c>. All other effects become warnings in the response's
/// headers.</summary>
internal static class EffectReview
{
    /// <summary>The header that carries one warning as a JSON string. Warnings cannot go into the body, because many
    /// responses have none, and those of v3 have a fixed form.</summary>
    public const string Header = "KRaftSharp-Warning";

    // Many proxies accept only about 4 KiB of response headers, so the warnings must stay below that.
    private const int MaxCharacters = 3000;
    private const int MaxOfOne = 1000;

    public static AdminQuery Force { get; } =
        new("force", "boolean", "Make a change that is rejected with 409 for the harm that it does.");

    /// <summary>Call it before the change, also in a dry run.</summary>
    /// <exception cref="AdminHttpException">The request has a mistake, or does harm and is not forced.</exception>
    public static void Review(this AdminCall call, IEnumerable<Effect> effects)
    {
        ILookup<EffectKind, string> texts = effects.ToLookup(effect => effect.Kind, effect => effect.Text);
        if (texts.Contains(EffectKind.Mistake))
        {
            throw AdminHttpException.BadRequest(string.Join(' ', texts[EffectKind.Mistake]));
        }

        if (texts.Contains(EffectKind.Harm) && !call.Flag(Force.Name))
        {
            throw new AdminHttpException(
                409, 40901, $"{string.Join(' ', texts[EffectKind.Harm])} Use force=true to do it anyway");
        }

        string[] warnings = [.. texts.OrderByDescending(same => same.Key).SelectMany(same => same).Distinct()];
        for (int i = 0, room = MaxCharacters; i < warnings.Length && room >= 0; i++)
        {
            string value = Quote(warnings[i]);
            room -= Header.Length + value.Length;
            call.Http.Response.Headers.Append(
                Header, room >= 0 ? value : Quote($"{warnings.Length - i} more warnings are left out."));
        }
    }

    // Quotes a text as a JSON string in ASCII, which is all that a header may hold. The serializer would also escape
    // each apostrophe, which makes warnings hard to read.
    private static string Quote(string text)
    {
        int length = 0;
        IEnumerable<string> letters = text.Select(letter => letter is < ' ' or > '~' or '"' or '\\'
            ? string.Create(CultureInfo.InvariantCulture, $"\\u{(int)letter:x4}")
            : $"{letter}");
        return $"\"{string.Concat(letters.TakeWhile(one => (length += one.Length) <= MaxOfOne))}\"";
    }
}
