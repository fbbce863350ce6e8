using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>The meanings of a store's newest token for one broker.</summary>
internal enum Standing
{
    /// <summary>The store has no token.</summary>
    Unclaimed,

    /// <summary>The token names this broker's process, so its cluster has written it.</summary>
    Named,

    /// <summary>The token can be from before this broker's start. It is another's if somebody keeps renewing it,
    /// or if the store does not agree with this cluster's catalog.</summary>
    Earlier,

    /// <summary>The token is from metadata that this cluster does not have.</summary>
    Foreign,
}

/// <summary>Decides whose token a store has. <see cref="StoreTenure"/> explains the tokens.</summary>
internal static class OwnerRule
{
    /// <summary>The number of intervals for which an earlier token must stay unchanged before its owner counts as
    /// stopped. A living owner renews within two, even if the broker that wrote the token dies.</summary>
    public const int QuietIntervals = 3;

    /// <summary>The longer wait of a broker that does not remember the store's state, and so must compare the store
    /// with the catalog. The two can differ even in the true owner, so a broker that remembers gets the time to renew
    /// the token first.</summary>
    public const int CompareIntervals = 2 * QuietIntervals;

    /// <remarks>A broker's epoch is the offset of its registration. Say it has registered at offset 500, and the token
    /// was made from metadata that ends at 800. This cluster's metadata at 800 has the registration, so a token without
    /// the broker is from another cluster. If the token's metadata ends at 400, the token can be this cluster's own,
    /// from before the broker's start.</remarks>
    public static Standing Judge(OwnerToken? token, Membership broker, Recollection past)
    {
        if (broker.IsNamedBy(token))
        {
            return Standing.Named;
        }

        // A refusal lasts until a token names this broker. The metadata of a clone grows too, so after a restart the
        // owner's token would look like an earlier one of the clone itself.
        if (past.IsRefused)
        {
            return Standing.Foreign;
        }

        if (token is null)
        {
            return Standing.Unclaimed;
        }

        // A token that the broker remembers is its cluster's own, whatever its metadata offset says. After a quorum
        // recovery, the cluster's metadata can end before the metadata from which that token was made.
        bool isOwn = past.Has(token);
        bool wasTakenOver = past.Tokens is [var last, ..] && token.Term > last.Term;
        return !isOwn && (token.MetadataEnd > broker.Epoch || wasTakenOver) ? Standing.Foreign : Standing.Earlier;
    }
}
