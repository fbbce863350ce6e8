namespace KRaftSharp.Registry.State;

/// <summary>The subject name strategies of Confluent's serializers.</summary>
public enum SubjectStrategy
{
    TopicName,
    RecordName,
    TopicRecordName,
}

/// <summary>The subjects whose schemas a validated topic accepts for its keys or for its values.</summary>
/// <param name="Context">Null for the default context.</param>
public sealed record SubjectRule(string Topic, bool IsKey, SubjectStrategy Strategy, string? Context = null)
{
    /// <summary>The context as subjects spell it.</summary>
    internal string StoredContext => "." + Context?.Trim(':').TrimStart('.');

    internal string Side => IsKey ? "key" : "value";

    /// <summary>Returns a warning that says how deleting versions of a subject affects the topics that validate their
    /// records against it. Returns null if there are no such topics.</summary>
    public static string? WarningOfDeletion(string subject, IReadOnlyList<string> topics, bool isPermanent)
    {
        string names = string.Join(", ", topics.Take(3)) + (topics.Count > 3 ? $" and {topics.Count - 3} more" : "");
        string effect = isPermanent
            ? "Records with the ids of the removed versions will be refused"
            : "The ids of deleted versions still pass, but serializers no longer find those versions, and JSON without "
                + "an id needs a version that is not deleted";
        return topics.Count == 0 ? null : $"The schema validation of {names} accepts subject '{subject}'. {effect}.";
    }

    /// <summary>Returns the subject by the strategy, and then those of the topic's associations, which newer
    /// serializers use in its place.</summary>
    /// <param name="typeName">The name of the record's type. The topic name strategy does not need it.</param>
    internal string[] SubjectsIn(RegistryState state, string? typeName)
    {
        string name = Strategy switch
        {
            SubjectStrategy.RecordName => $"{typeName}",
            SubjectStrategy.TopicRecordName => $"{Topic}-{typeName}",
            _ => SubjectNames.OfTopic(Topic, IsKey),
        };
        IEnumerable<string> associated =
            from one in state.Associations.Values
            where Strategy == SubjectStrategy.TopicName && one.Resource.Name == Topic && one.Type == Side
            select one.Subject ?? name;
        return [.. associated.Prepend(SubjectNames.Qualify(StoredContext, name)).Select(state.Unalias)];
    }

    /// <summary>True if records of the topic may need a subject. Under the record name strategies, that is each subject
    /// that has the form of a type's name.</summary>
    internal bool MayNeed(RegistryState state, string subject)
    {
        string name = SubjectNames.LocalName(subject);
        string typeName = Strategy == SubjectStrategy.TopicRecordName && name.Length > Topic.Length
            ? name[(Topic.Length + 1)..]
            : name;
        return (Strategy == SubjectStrategy.TopicName || !typeName.Contains('-'))
            && SubjectsIn(state, typeName).Contains(subject);
    }
}
