using System.Security.Cryptography;
using System.Text;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Ties a change to the state that its dry run has shown (RFC 9110, 13.1.1).</summary>
/// <remarks>Say an operator previews the removal of a voter, and a colleague removes another voter meanwhile. The dry
/// run has returned a hash of the voters as its ETag. If the real request sends that in If-Match, it is rejected, and
/// the operator can look again.</remarks>
internal static class SeenState
{
    private const int HashBytes = 8;

    /// <summary>Call it before the change, also in a dry run.</summary>
    /// <param name="difference">The sentence for a state that has changed.</param>
    /// <param name="state">The facts on which the decision for the change rests, in any order.</param>
    /// <exception cref="AdminHttpException">The request has the tag of another state.</exception>
    public static void ConfirmSeen(this AdminCall call, string difference, IEnumerable<string> state)
    {
        string tag = TagOf(state);
        if (call.Http.Request.Headers.IfMatch.ToString() is not ("" or "*") && !HasTag(call, tag))
        {
            throw AdminHttpException.Outdated(difference, 412);
        }

        call.Http.Response.Headers.ETag = call.IsDryRun ? tag : null;
    }

    /// <summary>True if the request has the tag of this state.</summary>
    public static bool HasSeen(this AdminCall call, IEnumerable<string> state) => HasTag(call, TagOf(state));

    // A proxy that compresses the response puts W/ before the tag.
    private static bool HasTag(AdminCall call, string tag) =>
        call.Http.Request.Headers.IfMatch.ToString().Contains(tag, StringComparison.Ordinal);

    private static string TagOf(IEnumerable<string> state)
    {
        byte[] text = Encoding.UTF8.GetBytes(string.Join('\n', state.Order(StringComparer.Ordinal)));
        return $"\"{Convert.ToHexStringLower(SHA256.HashData(text), 0, HashBytes)}\"";
    }
}
