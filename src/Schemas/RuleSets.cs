using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas;

/// <summary>Reads the rule set of a schema, which tells serializers to encrypt, transform or check the data.</summary>
/// <remarks>None of our writers runs rules. A record that they wrote would lack the rule's effect, so a field that
/// should be encrypted would be stored in clear text.</remarks>
internal static class RuleSets
{
    private static readonly string[] ListsOfWriters = ["domainRules", "encodingRules"];

    /// <summary>Returns the reason why no record may be written with a schema, or null.</summary>
    public static string? RefusalToWrite(JsonMap? ruleSet)
    {
        if (ruleSet is null || ruleSet.String("enableAt") == "NONE")
        {
            return null;
        }

        JsonMap? rule = ListsOfWriters.SelectMany(ruleSet.Maps)
            .FirstOrDefault(static one => one.Bool("disabled") is not true && one.String("mode") != "READ");
        return rule is not null
            ? $"the subject has the rule '{JsonInput.Brief(rule.String("name") ?? "")}' of type "
                + $"{JsonInput.Brief(rule.String("type") ?? "")}, which KRaftSharp cannot run, so the record would be "
                + "stored without its effect. Write with a serializer that runs rules, such as Confluent's"
            : null;
    }
}
