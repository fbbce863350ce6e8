using KRaftSharp.Server.Admin.Fields;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>The fields and query parameters that the registry's routes read, for the <see cref="FieldCheck"/>.
/// </summary>
internal sealed class RegistryShapes
{
    private static readonly RegistryShapes WithRules = new(keepsRuleSets: true);
    private static readonly RegistryShapes WithoutRules = new(keepsRuleSets: false);

    private readonly Dictionary<string, (BodyShape Shape, FieldName[] Query)> _routes = [];

    private RegistryShapes(bool keepsRuleSets)
    {
        BodyShape metadata = Shape("sensitive", ("tags properties", BodyShape.Map));
        BodyShape rule =
            Shape("name doc kind mode type tags expr onSuccess onFailure disabled", ("params", BodyShape.Map));
        BodyShape rules = Shape("enableAt", ("migrationRules domainRules encodingRules", rule)) with
        {
            Review = body => body.Known.Values.SelectMany(list =>
                body.Idle(list.Name, !keepsRuleSets && list.Children.Any(), "while the registry keeps no rule sets")),
        };
        BodyShape tags = Shape("tags", ("schemaEntity", Shape("entityPath entityType")));
        BodyShape reference = Shape("name subject version") with { Tolerated = ["id", "schemaType"] };
        BodyShape schema = Shape(
            "schema schemaType id version", ("references", reference), ("metadata", metadata), ("ruleSet", rules)) with
        {
            Decisive = "schema",
            Tolerated = ["subject", "guid", "ts", "deleted", "schemaTags"],
        };
        BodyShape tagEdits = Shape("propagateSchemaTags", ("schemaTagsToAdd schemaTagsToRemove", tags));
        BodyShape config = Shape(
            "compatibility compatibilityLevel compatibilityPolicy compatibilityGroup alias aliasForDeks normalize "
            + "validateFields validateNewSchemas validateRules",
            ("defaultMetadata overrideMetadata", metadata), ("defaultRuleSet overrideRuleSet", rules)) with
        {
            Review = body => body.Idle(
                "compatibilityLevel", body.Known.ContainsKey("compatibility"), "beside 'compatibility'"),
        };
        BodyShape tagging = Shape(
            "newVersion rulesToRemove", ("tagsToAdd tagsToRemove", tags), ("metadata", metadata),
            ("ruleSet rulesToMerge", rules)) with
        {
            Review = body => body.Idle(
                "ruleSet", (body["rulesToMerge"] ?? body["rulesToRemove"]) is not null, "beside changes of rules"),
        };
        BodyShape associations = Shape(
            "resourceName resourceNamespace resourceId resourceType",
            ("associations", Shape("subject associationType lifecycle frozen normalize", ("schema", schema))));

        BodyShape registration = schema with { Fields = [.. schema.Fields, .. tagEdits.Fields] };
        Add(registration, "normalize force", "POST subjects/*/versions");
        Add(schema, "normalize", "POST subjects/*");
        Add(schema, "normalize", "POST compatibility/subjects/*/versions", "POST compatibility/subjects/*/versions/*");
        Add(tagging, "normalize force", "POST subjects/*/versions/*/tags");
        Add(config, "", "PUT config/*");
        Add(
            config with { Review = body => [.. RejectSubject(body), .. config.Review(body)], ChangesAll = true }, "",
            "PUT config");
        BodyShape mode = Shape("mode") with { Decisive = "mode" };
        Add(mode, "force", "PUT mode/*");
        Add(mode with { Review = RejectSubject, ChangesAll = true }, "force", "PUT mode");
        Add(associations, "", "POST associations", "PUT associations");
        Add(BodyShape.None, "permanent expectedId", "DELETE subjects/*", "DELETE subjects/*/versions/*");
        Add(BodyShape.None, "recursive", "DELETE mode", "DELETE mode/*");
        Add(BodyShape.None, "resourceType associationType cascadeLifecycle", "DELETE associations/resources/*");
    }

    /// <param name="route">The method and the pattern of the path.</param>
    public static (BodyShape Shape, FieldName[] Query) Of(string route, bool keepsRuleSets) =>
        (keepsRuleSets ? WithRules : WithoutRules)._routes.GetValueOrDefault(route, (BodyShape.None, []));

    private static BodyShape Shape(string plain, params (string Names, BodyShape Shape)[] nested) => new(
    [
        .. FieldName.ListOf(plain).Select(name => new BodyField(name)),
        .. nested.SelectMany(same => FieldName.ListOf(same.Names), (same, name) => new BodyField(name, same.Shape)),
    ]);

    private static IEnumerable<string> RejectSubject(BodyObject body) =>
        body.Unknown.Exists(one => one.Name is "subject" or "subjects" && one.Text is not ("" or "null"))
            ? throw new FieldException("The field 'subject' belongs in the path. This route changes all subjects")
            : [];

    private void Add(BodyShape shape, string query, params string[] routes)
    {
        foreach (string route in routes)
        {
            _routes.Add(route, (shape, FieldName.ListOf(query)));
        }
    }
}
