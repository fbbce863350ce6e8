using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Identifies the table to which a context writes its events. It can hold a password, so it is never logged.
/// </summary>
internal readonly record struct OutboxPlace(string? ConnectionString, string? Table)
{
    public static OutboxPlace Of(DbContext db) => new(
        db.Database.GetConnectionString(),
        db.Model.FindEntityType(typeof(KafkaOutboxRow))?.GetSchemaQualifiedTableName());
}
