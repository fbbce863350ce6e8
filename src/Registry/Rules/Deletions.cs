using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Rules;

/// <summary>Soft and permanent deletion. Only something that was deleted softly can be deleted permanently.</summary>
internal static class Deletions
{
    private const string SoftAlready = "was soft deleted.Set permanent=true to delete permanently";
    private const string SoftFirst = "was not deleted first before being permanently deleted";

    public static List<int> DeleteSubject(RegistryChange change, string subject, bool isPermanent)
    {
        List<SchemaVersion> all = change.RequireVersions(subject, withDeleted: true);
        List<SchemaVersion> versions = isPermanent ? all : all.FindAll(one => !one.IsDeleted);
        if (versions.Count == 0)
        {
            throw RegistryError.SubjectSoftDeleted.With($"Subject '{subject}' {SoftAlready}");
        }

        RequireDeletable(change, versions, isPermanent);
        if (!isPermanent)
        {
            JsonMap last = new() { ["version"] = versions[^1].Version };
            change.Add(SchemaRecord.OfSubject(RecordType.DeleteSubject, subject, last));
        }
        else if (versions.TrueForAll(one => one.IsDeleted))
        {
            Remove(change, versions);
        }
        else
        {
            throw RegistryError.SubjectNotSoftDeleted.With($"Subject '{subject}' {SoftFirst}");
        }

        return versions.ConvertAll(one => one.Version);
    }

    public static int DeleteVersion(RegistryChange change, VersionKey key, bool isPermanent)
    {
        SchemaVersion version = change.State.Find(key, withDeleted: true)
            ?? throw change.NotFound(key, withDeleted: true);
        string name = $"Subject '{key.Subject}' Version {version.Version}";
        if (version.IsDeleted && !isPermanent)
        {
            throw RegistryError.VersionSoftDeleted.With($"{name} {SoftAlready}");
        }

        RequireDeletable(change, [version], isPermanent);
        if (!isPermanent)
        {
            change.Add(SchemaRecord.Version(key.Subject, version.Version, version.Id, version.Content, true));
        }
        else if (version.IsDeleted)
        {
            Remove(change, [version]);
        }
        else
        {
            throw RegistryError.VersionNotSoftDeleted.With($"{name} {SoftFirst}");
        }

        return version.Version;
    }

    public static void RequireUnreferenced(RegistryState state, List<SchemaVersion> versions, bool isPermanent)
    {
        HashSet<VersionKey> keys = [.. versions.Select(one => one.Key)];
        if (versions.Find(version => state.ReferrersOf(version)
            .Any(one => (isPermanent || !one.IsDeleted) && !keys.Contains(one.Key))) is { } used)
        {
            throw RegistryError.ReferenceExists.With(
                "One or more references exist to the schema "
                + $"{{magic=1,keytype=SCHEMA,subject={used.Subject},version={used.Version}}}.");
        }
    }

    private static void RequireDeletable(RegistryChange change, List<SchemaVersion> versions, bool isPermanent)
    {
        string subject = versions[0].Subject;
        change.RequireWritable(subject);
        RequireUnreferenced(change.State, versions, isPermanent);
        if (!isPermanent && change.State.VersionsOf(subject).Count() == versions.Count
            && change.State.Associations.Values.Any(one => one.Subject == subject))
        {
            throw RegistryErrors.Associated(subject);
        }
    }

    private static void Remove(RegistryChange change, List<SchemaVersion> versions)
    {
        string subject = versions[0].Subject;
        change.Remove(versions.AsEnumerable().Reverse());
        bool isGone = !change.State.Subjects.ContainsKey(subject);
        if (isGone && change.State.Modes.ContainsKey(subject))
        {
            change.Add(SchemaRecord.OfSubject(RecordType.Mode, subject, null));
        }

        if (isGone && change.State.Configs.ContainsKey(subject))
        {
            change.Add(SchemaRecord.OfSubject(RecordType.Config, subject, null));
        }
    }
}
