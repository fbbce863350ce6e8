using KRaftSharp.Registry.State;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Reads a registry after a copy, and names each difference from its source.</summary>
internal sealed class RegistryComparison(RegistryContents source, RemoteRegistry target, CopyFindings found)
{
    public async Task RunAsync()
    {
        CompareVersions(await target.ReadVersionsAsync());
        Dictionary<string, EffectiveRules> here = [];
        foreach ((string scope, EffectiveRules rules) in source.Rules)
        {
            here[scope] = await target.RulesAsync(scope);
            CompareLevels(scope, rules.Level, here[scope].Level);

            // During a migration, the whole source is often read-only, or the whole target has the mode IMPORT. So a
            // context's mode only gets a note, and a subject's counts only if it does not just follow its context.
            string context = SubjectNames.ScopeOf(scope);
            (string? Source, string? Here) modes = (rules.Mode, here[scope].Mode);
            if (modes.Source is null || modes.Source == modes.Here)
            {
                continue;
            }

            string difference = $"the mode is {modes.Source} in the source, and {modes.Here ?? "unknown"} here";
            if (scope == context)
            {
                found.Note(scope, $"{difference}; modes are not copied");
            }
            else if (modes != (source.Rules.GetValueOrDefault(context)?.Mode, here.GetValueOrDefault(context)?.Mode))
            {
                found.Differ(scope, $"{difference}. Set it with PUT /{RemoteRegistry.PathOf("mode", scope)}");
            }
        }
    }

    private static string? DifferenceOf(RemoteVersion version, RemoteVersion? copy) => copy switch
    {
        null => "is missing here",
        _ when copy.Id != version.Id => $"has the id {version.Id} in the source, and {copy.Id} here",
        _ when copy.IsDeleted != version.IsDeleted => $"is deleted only {(copy.IsDeleted ? "here" : "in the source")}",
        _ when version.Guid is not null && !version.Guid.Equals(copy.Guid, StringComparison.OrdinalIgnoreCase) =>
            $"has the guid {version.Guid} in the source, and {copy.Guid ?? "none"} here. Records with its id can be "
            + "read, but not those with its guid in a header",
        _ => null,
    };

    private void CompareVersions(List<RemoteVersion> copies)
    {
        Dictionary<(string, int), RemoteVersion> others = copies.ToDictionary(one => one.Key);
        foreach (RemoteVersion version in source.Versions)
        {
            others.Remove(version.Key, out RemoteVersion? copy);
            if (!found.HasSkipped(version.Subject) && DifferenceOf(version, copy) is { } difference)
            {
                found.Differ(version.Subject, $"version {version.Version} {difference}");
            }
        }

        foreach (RemoteVersion other in copies.Where(
            one => others.ContainsKey(one.Key) && !one.IsDeleted && source.Rules.ContainsKey(one.Subject)))
        {
            found.Note(other.Subject, $"version {other.Version} exists only here");
        }
    }

    private void CompareLevels(string scope, string? inSource, string? here)
    {
        if (inSource is not null && inSource != here)
        {
            found.Differ(
                scope, $"the compatibility level is {inSource} in the source, and {here ?? "unknown"} here. "
                + "'kraftsharp schemas config' sets it");
        }
    }
}
