using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The routes under <c>/subjects</c> and <c>/compatibility</c>.</summary>
internal static class SubjectRoutes
{
    public static RegistryRoute[] All =>
    [
        new("GET", "subjects", List),
        new("POST", "subjects/*", LookUp) { IsWrite = false },
        new("DELETE", "subjects/*", DeleteSubject),
        new("GET", "subjects/*/topics", EnforcingTopics),
        new("GET", "topics/*/subjects/key", call => OfTopic(call, isKey: true)),
        new("GET", "topics/*/subjects/value", call => OfTopic(call, isKey: false)),
        new("GET", "subjects/*/metadata", ByMetadata),
        new("GET", "subjects/*/versions", Versions),
        new("POST", "subjects/*/versions", Register),
        new("GET", "subjects/*/versions/*", call => call.Describe(Version(call, call.WithDeleted))),
        new("DELETE", "subjects/*/versions/*", call => DeleteVersion(call)),
        new("GET", "subjects/*/versions/*/schema", call => call.TextOf(Version(call, call.WithDeleted))),
        new("GET", "subjects/*/versions/*/referencedby", call => call.Page(
            call.State.ReferrersOf(Version(call, withDeleted: true))
                .Where(one => call.WithDeleted || !one.IsDeleted).Select(one => one.Id).Distinct().Order())),
        new("POST", "subjects/*/versions/*/tags", Tag),
        new("POST", "compatibility/subjects/*/versions", call => Check(call, call.State.VersionsOf(call.Subject)))
        { IsWrite = false },
        new("POST", "compatibility/subjects/*/versions/*", call => Check(call, NamedVersion(call)))
        { IsWrite = false },
    ];

    private static IEnumerable<string> List(RegistryCall call) => call.Page(
        from subject in call.WithPrefix(call.State.Subjects.Keys, SubjectNames.AnyContext)
        let isLive = call.State.VersionsOf(subject).Any()
        where call.Flag("deletedOnly") ? !isLive : isLive || call.WithDeleted
        select subject);

    private static List<string> EnforcingTopics(RegistryCall call) =>
    [
        .. call.Counted(call.Change.Options.EnforcedRules()).Where(rule => rule.MayNeed(call.State, call.Subject))
            .Select(rule => rule.Topic).Distinct(),
    ];

    /// <summary>Names the subject that has the query's schema <c>id</c> for a topic, or else the subject for a new
    /// record of the query's <c>type</c>. The response is an empty object if there is none to name.</summary>
    private static JsonMap OfTopic(RegistryCall call, bool isKey)
    {
        SubjectRule rule = call.Change.Options.RuleOf(call.Arguments[0], isKey);
        rule = call.Target.NamesContext ? rule with { Context = call.Target.Context } : rule;
        return new JsonMap().Set("subject", call.Query("id") is { } id
            ? rule.Find(call.State, new(RegistryCall.Number(id), null))?.Subject
            : rule.SubjectIn(call.State, call.Query("type")));
    }

    private static List<int> DeleteSubject(RegistryCall call)
    {
        RequireExpectedId(call, new(call.Subject, VersionKey.Latest));
        return Deletions.DeleteSubject(WarnIfEnforced(call), call.Subject, call.Flag("permanent"));
    }

    private static int DeleteVersion(RegistryCall call)
    {
        RequireExpectedId(call, call.VersionKey);
        return Deletions.DeleteVersion(WarnIfEnforced(call), call.VersionKey, call.Flag("permanent"));
    }

    /// <summary>Rejects a deletion if the query's <c>expectedId</c> is not the schema id of a version. With it, a
    /// caller never deletes a version that was registered after it had looked.</summary>
    private static void RequireExpectedId(RegistryCall call, VersionKey key)
    {
        if (call.Query("expectedId") is { } id && call.State.Find(key, call.Flag("permanent")) is { } found
            && found.Id != RegistryCall.Number(id))
        {
            throw new RegistryException(409, $"Subject '{key.Subject}' has changed: its version {found.Version} has "
                + $"the schema id {found.Id}, not {id}. Nothing was deleted");
        }
    }

    /// <summary>Adds a warning to the response of a deletion if topics validate their records against the subject.
    /// Returns the call's change, to which the deletion adds its records.</summary>
    private static RegistryChange WarnIfEnforced(RegistryCall call)
    {
        call.Warning = SubjectRule.WarningOfDeletion(call.Subject, EnforcingTopics(call), call.Flag("permanent"));
        return call.Change;
    }

    private static SchemaVersion Version(RegistryCall call, bool withDeleted) => call.State.Namesakes(call.Subject)
        .Select(subject => call.State.Find(call.VersionKey with { Subject = subject }, withDeleted))
        .FirstOrDefault(version => version is not null) ?? throw call.Change.NotFound(call.VersionKey, withDeleted);

    private static IEnumerable<int> Versions(RegistryCall call)
    {
        (bool onlyDeleted, bool negates) = (call.Flag("deletedOnly"), call.Flag("deletedAsNegative"));
        call.Change.RequireVersions(call.Subject, call.WithDeleted || onlyDeleted);
        return call.Page(call.State.VersionsOf(call.Subject, call.WithDeleted || onlyDeleted || negates)
            .Where(one => one.IsDeleted || !onlyDeleted || negates)
            .Select(one => one.IsDeleted && negates ? -one.Version : one.Version));
    }

    private static JsonMap ByMetadata(RegistryCall call) => call.Describe(
        call.Change.RequireVersions(call.Subject, call.WithDeleted).FindLast(version =>
            version.Content.Metadata is not null && call.Target.Query["key"].Zip(call.Target.Query["value"])
                .All(pair => version.Content.Property(pair.First) == pair.Second))
        ?? throw RegistryErrors.NoSchema());

    private static JsonMap LookUp(RegistryCall call)
    {
        JsonMap body = call.ReadBody();
        IEnumerable<string> subjects = string.IsNullOrWhiteSpace(body.String("schema"))
            ? []
            : call.State.Namesakes(call.Subject).Where(call.State.Subjects.ContainsKey).DefaultIfEmpty(call.Subject);
        long held = call.Change.Limit.HeldBytes;
        foreach (string subject in subjects)
        {
            call.Change.Limit.ReleaseTo(held);
            SchemaCandidate candidate = new(call.Change, subject, body, call.Flag("normalize"));
            if (candidate.Find(call.WithDeleted) is { } found)
            {
                return call.Describe(found, withStatus: candidate.IsLooseMatch);
            }
        }

        call.Change.RequireVersions(call.Subject, call.WithDeleted);
        throw RegistryErrors.NoSchema();
    }

    private static JsonMap Register(RegistryCall call)
    {
        JsonMap body = call.ReadBody();
        List<JsonMap> additions = body.Maps("schemaTagsToAdd");
        List<JsonMap> removals = body.Maps("schemaTagsToRemove");
        if (additions.Count + removals.Count > 0)
        {
            body["version"] = body.Int("version") ?? VersionKey.Latest;
        }

        if (body.Bool("propagateSchemaTags") == true && call.State.Latest(call.Subject) is { } latest)
        {
            additions.AddRange(call.FromParsed(latest, schema => SchemaTags.Find(schema, ["*"]).ToList()));
        }

        if (additions.Count + removals.Count > 0)
        {
            body["schema"] = RegistryErrors.IfInvalid(() => call.Change.WithParsed(
                call.Subject, SchemaContent.From(body), schema => SchemaTags.Apply(schema, additions, removals)));
        }

        return Register(call, body);
    }

    private static JsonMap Register(RegistryCall call, JsonMap body)
    {
        SchemaCandidate candidate =
            new(call.Change, RegistryChange.Valid(call.Subject), body, call.Flag("normalize"), call.Flag("force"));
        RegistryState before = call.State;
        SchemaVersion version = candidate.Register();
        call.Proposal = call.Change.Records.Count > 0 ? candidate.ProposalOf(before, call.State) : null;
        return call.Describe(version, withStatus: candidate.IsLooseMatch).Set("subject", null);
    }

    private static JsonMap Tag(RegistryCall call)
    {
        JsonMap edits = call.ReadBody();
        SchemaVersion version = Version(call, withDeleted: false);
        string text = call.FromParsed(
            version, schema => SchemaTags.Apply(schema, edits.Maps("tagsToAdd"), edits.Maps("tagsToRemove")));
        int next = call.Change.RequireVersions(call.Subject, withDeleted: true)[^1].Version + 1;
        JsonMap? rules = edits.Map("rulesToMerge") is null && edits.List("rulesToRemove") is null
            ? edits.Map("ruleSet")
            : DataContracts.Without(
                DataContracts.MergeRules(call.State.Latest(call.Subject)?.Content.RuleSet, edits.Map("rulesToMerge")),
                edits.Strings("rulesToRemove"));
        JsonMap body = version.Content.AddTo([]).Set("schema", text).Set("version", edits.Int("newVersion") ?? next)
            .Set("metadata", edits.Map("metadata") ?? version.Content.Metadata).Set("ruleSet", rules);
        return Register(call, body);
    }

    /// <summary>Returns the version in the path. Returns none for "latest" if the subject has no version, so that the
    /// check passes.</summary>
    private static SchemaVersion[] NamedVersion(RegistryCall call) => call.State.Find(call.VersionKey, false) switch
    {
        { } version => [version],
        null when call.VersionKey.Version == VersionKey.Latest => [],
        null => throw RegistryErrors.NoVersion(call.VersionKey.Version),
    };

    private static JsonMap Check(RegistryCall call, IEnumerable<SchemaVersion> versions)
    {
        JsonMap body = call.ReadBody();
        List<string> messages;
        try
        {
            SchemaCandidate candidate = string.IsNullOrWhiteSpace(body.String("schema"))
                ? throw RegistryErrors.EmptySchema()
                : new SchemaCandidate(call.Change, call.Subject, body, call.Flag("normalize"));
            candidate.Validate();
            messages = candidate.Check(versions, inherits: false);
            call.Proposal = messages.Count == 0 ? candidate.Propose() : null;
            if (call.State.Latest(call.Subject) is null)
            {
                call.Warning = $"Nothing was compared, because there is no subject '{call.Subject}'";
            }
            else if (call.Change.ConfigOf(call.Subject).Level?.Known == CompatibilityLevel.None)
            {
                call.Warning = $"Nothing was compared, because the compatibility level of '{call.Subject}' is NONE";
            }
        }
        catch (RegistryException error) when (error.Code == (int)RegistryError.InvalidSchema && call.Flag("verbose"))
        {
            messages = [error.Message];
        }

        return new JsonMap().Set("is_compatible", messages.Count == 0)
            .Set("messages", call.Flag("verbose") ? messages : null);
    }
}
