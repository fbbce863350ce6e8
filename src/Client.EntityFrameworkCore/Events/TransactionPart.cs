using System.Transactions;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The part of the application's transaction that a rollback undoes as a whole. It begins with the transaction
/// or at a savepoint.</summary>
/// <remarks>EF Core does not report the name of a savepoint, so a rollback counts as one to the latest.</remarks>
/// <param name="id">EF Core's id of the transaction, unless it is ambient.</param>
/// <param name="isForeign">True for a transaction of <c>UseTransaction</c>, which its owner can end unseen.</param>
/// <param name="previous">The part before the savepoint, or null.</param>
internal sealed class TransactionPart(
    Guid? id, bool isForeign = false, AmbientTransaction? ambient = null, TransactionPart? previous = null)
{
    private TransactionStatus _status = TransactionStatus.Active;
    private bool _hasOwnWrites;

    public Guid? Id => id;

    public bool IsForeign => isForeign;

    public AmbientTransaction? Ambient => ambient;

    public TransactionPart? Previous => previous;

    public bool IsOpen => Status == TransactionStatus.Active;

    public bool IsUndone => Status == TransactionStatus.Aborted;

    public bool HasLostWrites => IsUndone && _hasOwnWrites;

    public EarlierWrites Writes { get; set; } = previous?.Writes ?? EarlierWrites.None;

    public bool MayLackAnEvent => Writes > EarlierWrites.Announced;

    private TransactionStatus Status => ambient?.Status ?? _status;

    /// <summary>Returns the outcome of a transaction whose end EF Core has not reported. The context's own transaction
    /// counts as rolled back if it is gone, because EF Core would have reported a commit.</summary>
    public TransactionStatus StatusIn(DbContext db) => ambient?.Status ?? db.Database.CurrentTransaction switch
    {
        { } current when current.TransactionId == id => TransactionStatus.Active,
        _ when isForeign => TransactionStatus.InDoubt,
        _ => TransactionStatus.Aborted,
    };

    public void OnWritten(EarlierWrites write) => (_hasOwnWrites, Writes) = (true, write);

    /// <summary>Forgets the writes so far, because they are the inbox's and not the application's.</summary>
    public void ForgetWrites() => (_hasOwnWrites, Writes) = (false, EarlierWrites.None);

    /// <summary>Returns the part that begins at a savepoint after this one.</summary>
    public TransactionPart Next() => new(id, isForeign, ambient, this);

    /// <param name="isWhole">True if the whole transaction has ended, and false after a rollback to a savepoint.
    /// </param>
    public void End(TransactionStatus status, bool isWhole)
    {
        for (TransactionPart? part = this; part is not null; part = isWhole ? part.Previous : null)
        {
            part._status = status;
            part._hasOwnWrites |= isWhole && part.Writes != EarlierWrites.None;
        }
    }
}
