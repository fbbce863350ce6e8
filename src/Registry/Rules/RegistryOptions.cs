using KRaftSharp.Registry.State;

namespace KRaftSharp.Registry.Rules;

/// <summary>The options of a registry. All nodes of a cluster should have the same.</summary>
public sealed record RegistryOptions(string ClusterId)
{
    /// <summary>The compatibility level where no config sets one.</summary>
    public CompatibilityLevel DefaultLevel { get; init; } = CompatibilityLevel.Backward;

    /// <summary>False drops the rule sets of requests, as Confluent's registry does without a licence.</summary>
    public bool KeepsRuleSets { get; init; } = true;

    public Action? OnRuleSetDropped { get; init; }

    /// <summary>Lists the rules of the topics that refuse records without a registered schema.</summary>
    public Func<IEnumerable<SubjectRule>> EnforcedRules { get; init; } = static () => [];

    /// <summary>Returns the rule for the keys (true) or the values of any topic, from its current configs.</summary>
    public Func<string, bool, SubjectRule> RuleOf { get; init; } =
        static (topic, isKey) => new(topic, isKey, SubjectStrategy.TopicName);

    public RegistryLimits Limits { get; init; } = new();

    /// <summary>The time for which a node serves known ids without reading the log. A permanent deletion waits that
    /// long before it responds, so that no node serves the id afterwards.</summary>
    public TimeSpan ReadLease { get; init; } = TimeSpan.FromMilliseconds(100);
}
