using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.Security;

/// <summary>The memory that delegation tokens may take. Every user can create them without an ACL, and every node
/// keeps all of them.</summary>
/// <remarks>Without limits, one user could fill the heap of all nodes. So one token may take 16 KiB, the tokens of one
/// requester 4 MiB, and all tokens 16 MiB, by an estimate of their size in memory.</remarks>
internal static class TokenLimits
{
    private const int MaxTokenBytes = 16 * 1024;
    private const int MaxRequesterBytes = 4 * 1024 * 1024;
    private const int MaxTotalBytes = 16 * 1024 * 1024;

    public static bool HasRoom(DelegationToken token, IEnumerable<DelegationToken> others)
    {
        long size = BytesOf(token);
        (long own, long total) = (size, size);
        foreach (DelegationToken other in others)
        {
            long bytes = BytesOf(other);
            total += bytes;
            own += other.Requester == token.Requester ? bytes : 0;
        }

        return size <= MaxTokenBytes && own <= MaxRequesterBytes && total <= MaxTotalBytes;
    }

    private static long BytesOf(DelegationToken token) =>
        256 + BytesOf(token.Owner) + BytesOf(token.Requester) + token.Renewers.Sum(BytesOf);

    private static long BytesOf(string principal) => 32 + ((long)sizeof(char) * principal.Length);
}
