using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations.Effects;
using SubjectRule = KRaftSharp.Registry.State.SubjectRule;

namespace KRaftSharp.Cli.Subjects;

/// <summary><c>schemas</c>: works with the schema registry.</summary>
internal sealed class SchemasCommand(ClusterOptions options)
{
    private readonly RegistryOption _registry = new();
    private readonly Argument<string> _subject = new("subject") { Description = "Subject, such as orders-value" };
    private readonly Argument<string> _file = new("file") { Description = "Schema file: .avsc, .json or .proto" };
    private readonly Option<string?> _format = new("--format", "-f") { Description = "Default: by the file name" };
    private readonly Option<string[]> _references = SchemaFiles.ReferenceOption();

    private readonly Argument<string?> _anySubject = new("subject")
    {
        Description = "Subject, such as orders-value",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private delegate Task Handler(ToolContext context, SchemaRegistryClient registry, CancellationToken cancellation);

    public static Command Create(ClusterOptions options)
    {
        SchemasCommand schemas = new(options);
        schemas._format.AcceptOnlyFromAmong(SchemaFiles.Formats);
        SchemasCopyCommand copy = new();
        Command command = new("schemas", "List, register, check and copy the schemas of the schema registry")
        {
            schemas.List(), schemas.Show(), schemas.Register(), schemas.Check(), schemas.Delete(), schemas.Config(),
            schemas.With(copy.Create(), copy.RunAsync), schemas._registry.Url,
        };
        return options.AddTo(command);
    }

    private Command With(Command command, Handler handle)
    {
        return command.Run(options, async (context, cancellation) =>
        {
            using SchemaRegistryClient registry = await _registry.ConnectAsync(context, cancellation);
            try
            {
                await handle(context, registry, cancellation);
                return context.ExitCode;
            }
            catch (SchemaRegistryException error) when (
                error.ErrorCode == RegistryErrors.UnknownSubject && SubjectOf(context, command) is { } subject)
            {
                throw await RegistryErrors.OfUnknownSubjectAsync(registry, subject, cancellation);
            }
            catch (SchemaRegistryException error) when (RegistryErrors.Explain(error) is { } explained)
            {
                throw explained;
            }
        });
    }

    private string? SubjectOf(ToolContext context, Command command) => command.Arguments switch
    {
        [var first, ..] when first == _subject => context.Value(_subject),
        [var first, ..] when first == _anySubject => context.Value(_anySubject),
        _ => null,
    };

    private SchemaDefinition ReadFile(ToolContext context)
    {
        string file = context.Required(_file);
        Usage.RejectIf(
            !Path.Exists(file) && File.Exists(context.Value(_subject)),
            $"there is no file '{file}'; give the subject first, and then the file");
        return SchemaFiles.Read(file, SchemaFiles.TypeOf(context.Value(_format)), context.Value(_references));
    }

    private Command List() => With(
        new("list", "List the subjects with their latest version, or the versions of one subject") { _anySubject },
        async (context, registry, cancellation) =>
        {
            string? subject = context.Value(_anySubject);
            List<RegisteredSchema> rows = subject is null ? [.. await registry.ListAsync(false, cancellation)] : [];
            foreach (int version in subject is null ? [] : await registry.ListVersionsAsync(subject, cancellation))
            {
                rows.Add(await registry.GetVersionAsync(subject!, version, cancellation));
            }

            Report report = new("subject", "version", "id", "format") { Empty = "there are no schemas" };
            rows.ForEach(
                one => report.Add(one.Subject, one.Version, one.Id, SchemaFiles.Formats[(int)one.Schema.Type]));
            context.Screen.Show(report);
        });

    private Command Show()
    {
        Option<int?> version = new("--version") { Description = "Version (default: the latest)" };
        Option<int?> id = new("--id") { Description = "Schema id, instead of a subject" };
        Option<int?> diff = new("--diff") { Description = "Show the changes since this version", HelpName = "version" };
        Command command =
            new("show", "Print a schema, or the difference of two versions") { _anySubject, version, id, diff };
        return With(command, async (context, registry, cancellation) =>
        {
            var given = (context.Value(id), context.Value(_anySubject), context.Value(version));
            RegisteredSchema found = await (given switch
            {
                ({ } number, null, null) => registry.GetByIdAsync(number, null, cancellation),
                (null, { } subject, var wanted) => registry.GetVersionAsync(subject, wanted, cancellation),
                _ => throw new ArgumentException("give a subject (with or without --version), or --id"),
            });
            string text = context.Value(diff) is { } since
                ? SchemaLines.Difference(
                    (await registry.GetVersionAsync(found.Subject, since, cancellation)).Schema, found.Schema)
                : string.Join('\n', SchemaLines.Of(found.Schema));
            if (!context.Screen.IsJson && !context.Screen.IsTsv)
            {
                context.Screen.PrintDocument(text);
                return;
            }

            context.Screen.Show(new Page("subject", found.Subject).Fact("version", found.Version).Fact("id", found.Id)
                .Fact("guid", found.Guid?.ToString()).Fact("format", SchemaFiles.Formats[(int)found.Schema.Type])
                .Fact("references", found.Schema.References.Select(one => $"{one.Name}={one.Subject}@{one.Version}")
                    .ToArray())
                .Fact("schema", found.Schema.Text).Fact("diff", context.IsGiven(diff) ? text : null)
                .Fact("metadata", found.Schema.MetadataText).Fact("rule_set", found.Schema.RuleSetText));
        });
    }

    private Command Register()
    {
        Option<bool> normalize = new("--normalize") { Description = "Sort the parts whose order has no meaning" };
        Confirmation confirmation = new();
        Command command = new("register", "Register a schema")
        {
            _subject, _file, _format, _references, normalize, confirmation.Yes,
        };
        return With(command, async (context, registry, cancellation) =>
        {
            SchemaDefinition schema = ReadFile(context);
            IReadOnlyList<int> before = await VersionsAsync(registry, context.Required(_subject), cancellation) ?? [];

            // The registry warns of a version in its check and in its registration. Only a person who can still say no
            // needs the warnings beforehand.
            List<Effect> effects = [];
            registry.Connection.OnWarning = text => effects.Add(Effect.Loss(text));
            if (context.Configuration.CanAsk && !context.Value(confirmation.Yes)
                && await IsCheckedAsync(registry, context.Required(_subject), schema, cancellation))
            {
                await confirmation.ReviewAsync(context, effects, isDryRun: false, cancellation);
                (effects, registry.Connection.OnWarning) = ([], null);
            }

            (int id, _, string subject, int version, _) = await registry.RegisterAsync(
                context.Required(_subject), schema, context.Value(normalize), cancellation);
            Confirmation.Tell(context, before.Contains(version)
                ? [Effect.Notice($"Nothing to register: {subject} already has this schema.")]
                : effects);
            context.Done($"{subject} version {version} has id {id}", ("subject", subject), ("version", version),
                ("id", id));
        });
    }

    /// <summary>Returns false if the registry rejects the check, which need not keep it from registering.</summary>
    private static async Task<bool> IsCheckedAsync(
        SchemaRegistryClient registry, string subject, SchemaDefinition schema, CancellationToken cancellation)
    {
        try
        {
            return await registry.CheckCompatibilityAsync(subject, schema, cancellation) is [];
        }
        catch (SchemaRegistryException error) when (error.ErrorCode != 0)
        {
            return false;
        }
    }

    /// <summary>Returns no versions for an unknown subject, and null if the registry does not tell them.</summary>
    private static async Task<IReadOnlyList<int>?> VersionsAsync(
        SchemaRegistryClient registry, string subject, CancellationToken cancellation)
    {
        try
        {
            return await registry.ListVersionsAsync(subject, cancellation);
        }
        catch (SchemaRegistryException error) when (error.ErrorCode != 0)
        {
            return error.ErrorCode == RegistryErrors.UnknownSubject ? [] : null;
        }
    }

    private Command Check() => With(
        new("check", "Exit with 1 unless a schema is compatible") { _subject, _file, _format, _references },
        async (context, registry, cancellation) =>
        {
            string subject = context.Required(_subject);
            registry.Connection.OnWarning = text => Confirmation.Tell(context, Effect.Notice(text));
            IReadOnlyList<string> reasons =
                await registry.CheckCompatibilityAsync(subject, ReadFile(context), cancellation);
            if (reasons.Count > 0)
            {
                string text = string.Join(' ', reasons);
                throw text.StartsWith("Invalid", StringComparison.Ordinal)
                    ? new FormatException(RegistryErrors.HintOnReference(text) is { } hint ? $"{text}; {hint}" : text)
                    : RegistryErrors.Incompatible($"incompatible with {subject}", reasons);
            }

            Confirmation.Tell(context, await EffectsOfCheckAsync(registry, subject, cancellation));
            context.Done($"compatible with {subject}", ("subject", subject), ("compatible", true));
        });

    /// <summary>Says so if a check has passed only because there was nothing to compare.</summary>
    private static async Task<Effect[]> EffectsOfCheckAsync(
        SchemaRegistryClient registry, string subject, CancellationToken cancellation)
    {
        const string Nothing = "Nothing was compared";
        bool isNew = await VersionsAsync(registry, subject, cancellation) is [];
        try
        {
            if (isNew)
            {
                string question =
                    SimilarNames.Question(subject, await RegistryErrors.SubjectsAsync(registry, cancellation));
                return [Effect.Notice($"{Nothing}: there is no subject '{subject}', so any schema passes.{question}")];
            }

            return await registry.GetCompatibilityAsync(subject, cancellation) == "NONE"
                ? [Effect.Notice($"{Nothing}: the compatibility level of '{subject}' is NONE.")]
                : [];
        }
        catch (SchemaRegistryException)
        {
            // A hosted registry can allow the check, but not the list of subjects or their configs.
            return isNew ? [Effect.Notice($"{Nothing}: there is no subject '{subject}'.")] : [];
        }
    }

    private Command Delete()
    {
        Option<int?> version = new("--version") { Description = "Only this version" };
        Option<bool> permanent = new("--permanent")
        {
            Description = "Remove what was deleted before. Records with these schemas become unreadable",
        };
        Confirmation confirmation = new();
        Command command = new("delete", "Delete a subject or version; its ids stay readable")
        {
            _subject, version, permanent, confirmation.Yes,
        };
        return With(command, async (context, registry, cancellation) =>
        {
            string subject = context.Required(_subject);
            string? warning = SubjectRule.WarningOfDeletion(
                subject, await EnforcingTopicsAsync(registry, subject, cancellation), context.Value(permanent));
            await confirmation.ReviewAsync(
                context, warning is null ? [] : [Effect.Loss(warning)], isDryRun: false, cancellation);
            Cell versions =
                Cell.Ids(await registry.DeleteAsync(
                    subject, context.Value(version), context.Value(permanent), cancellation));
            context.Done($"deleted {subject} version {versions.Text}", ("subject", subject), ("versions", versions));
        });
    }

    /// <summary>Returns no topics if the registry is of another product or an older release.</summary>
    private static async Task<IReadOnlyList<string>> EnforcingTopicsAsync(
        SchemaRegistryClient registry, string subject, CancellationToken cancellation)
    {
        try
        {
            return await registry.ListEnforcingTopicsAsync(subject, cancellation);
        }
        catch (SchemaRegistryException)
        {
            return [];
        }
    }

    private Command Config()
    {
        Option<string?> level = new("--compatibility")
        {
            Description = "NONE, BACKWARD, FORWARD, FULL, one of the last three with _TRANSITIVE, or 'default'",
            HelpName = "level",
        };
        Option<string?> policy = new("--compatibility-policy")
        {
            Description = "STRICT, or LENIENT, with which an open JSON Schema can get a new optional property",
            HelpName = "policy",
        };
        Confirmation confirmation = new();
        Command command = new("config", "Show or set the compatibility level and policy of a subject, or of all")
        {
            _anySubject, level, policy, confirmation.Yes,
        };
        return With(command, async (context, registry, cancellation) =>
        {
            string? subject = context.Value(_anySubject);
            string? wantedPolicy = context.Value(policy)?.ToUpperInvariant();
            Usage.RejectIf(
                wantedPolicy is not (null or "STRICT" or "LENIENT"),
                "--compatibility-policy must be STRICT or LENIENT");

            // A name that ends with a colon is a context, and the level 'default' only removes a setting.
            string? wanted = context.Value(level)?.ToUpperInvariant();
            if ((wanted is not (null or "DEFAULT") || wantedPolicy is not null) && subject is [.., not ':']
                && await VersionsAsync(registry, subject, cancellation) is [])
            {
                Effect effect = Effect.OfNewName(
                    "subject", subject, await RegistryErrors.SubjectsAsync(registry, cancellation),
                    "The level applies when a schema is registered under this name.");
                await confirmation.ReviewAsync(context, [effect], isDryRun: false, cancellation);
            }

            if (wanted is not null)
            {
                await registry.SetCompatibilityAsync(subject, wanted == "DEFAULT" ? null : wanted, cancellation);
            }

            if (wantedPolicy is not null)
            {
                await registry.SetPolicyAsync(subject, wantedPolicy, cancellation);
            }

            Report report = new("subject", "compatibility", "policy");
            (string current, string? currentPolicy) = await registry.GetConfigAsync(subject, cancellation);
            report.Add(subject, current, currentPolicy ?? "STRICT");
            context.Screen.Show(report);
        });
    }
}
