using System.Text.RegularExpressions;
using KRaftSharp.Cli.Security;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The quotas and SCRAM credentials that <c>kafka-configs</c> treats as configs.</summary>
internal sealed class QuotaConfigs(KafkaAdmin admin, ConfigEntity[] entities)
{
    private const int MinIterations = ScramAlgorithm.MinIterations;

    private bool IsUser => entities is [{ Type: ConfigEntity.Users }];

    public async Task DescribeAsync(Action<string> print)
    {
        foreach ((QuotaEntity entity, IReadOnlyDictionary<string, double> quotas) in await QuotasAsync())
        {
            string subject = entity.Parts.OrderBy(part => part.Key != QuotaEntity.User).Select(part =>
            {
                string type = part.Key == QuotaEntity.User ? "user-principal" : part.Key;
                return part.Value is null ? $"the default {type}" : $"{type} '{part.Value}'";
            }).Joined(", ");
            print($"Quota configs for {subject} are " + quotas.InHashOrder(quota => quota.Key, buckets: 1)
                .Select(quota => $"{quota.Key}={JavaNumbers.Write(quota.Value)}").Joined(", "));
        }

        if (IsUser && entities[0].Name != "")
        {
            var users = await admin.Users.DescribeAsync(entities[0].Name is { } name ? [name] : null);
            foreach ((string user, var result) in users.Where(one => one.Value.Error != ErrorCode.ResourceNotFound))
            {
                print($"SCRAM credential configs for user-principal '{user}' are "
                    + result.Value.Select(one => $"{one.Mechanism.Name()}=iterations={one.Iterations}").Joined(", "));
            }
        }
    }

    public async Task AlterAsync(Dictionary<string, string> added, string[] deleted)
    {
        string[] keys = [.. added.Keys, .. deleted];
        string[] quotaKeys = entities[0].Type == ConfigEntity.Ips
            ? ["connection_creation_rate"]
            : ["producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"];
        string[] scramKeys = [.. keys.Where(key => IsUser && ScramAlgorithm.Find(key) is not null)];
        if (keys.Except([.. quotaKeys, .. scramKeys]).ToArray() is [var first, ..] unknown)
        {
            throw new CommandException($"Only quota {(IsUser ? "and SCRAM credential " : "")}configs can be "
                + $"{(added.ContainsKey(first) ? "added" : "deleted")} for '{entities[0].Type}' using "
                + $"--bootstrap-server. Unexpected config names: {unknown.Joined()}");
        }

        if (scramKeys.Length == 0)
        {
            await AlterQuotasAsync(added, deleted);
            return;
        }

        string user = entities[0].Name!;
        CommandException.ThrowIf(
            user == "", "The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials.");
        CommandException.ThrowIf(
            scramKeys.Length < keys.Length,
            "Cannot alter both quota and SCRAM credential configs simultaneously for 'users'.");
        (await admin.Users.AlterAsync(
        [
            .. deleted.Select(key => ScramChange.Delete(user, ScramNames.Parse(key))),
            .. added.Select(pair => ParseCredential(user, pair.Key, pair.Value)),
        ])).ThrowFirst();
    }

    private static ScramChange ParseCredential(string user, string key, string value)
    {
        Match match = Regex.Match(value, "^(?:iterations=(?:-1|(-?[0-9]+)),)?password=(.+)$");
        CommandException.ThrowIf(
            !match.Success, $"Invalid credential property {key}: expected [iterations=N,password=TEXT]");
        int iterations = match.Groups[1].Success ? KafkaText.ParseInt(match.Groups[1].Value) : MinIterations;
        return iterations >= MinIterations
            ? ScramChange.Set(user, ScramNames.Parse(key), match.Groups[2].Value, iterations)
            : throw new CommandException(
                $"Iterations {iterations} is less than the minimum {MinIterations} required for {key}");
    }

    private async Task AlterQuotasAsync(Dictionary<string, string> added, string[] deleted)
    {
        string unset = deleted.Except((await QuotasAsync()).Values.SelectMany(one => one.Keys)).Joined();
        CommandException.ThrowIf(unset != "", $"Invalid config(s): {unset}");
        Dictionary<string, double?> changes = deleted.Distinct().ToDictionary(key => key, _ => (double?)null);
        foreach ((string key, string text) in added)
        {
            changes[key] = JavaNumbers.TryParseDouble(text, out double value)
                ? value
                : throw new CommandException($"Cannot parse quota configuration value for {key}: {text}");
        }

        QuotaEntity entity = new(entities.Select(x => KeyValuePair.Create(x.QuotaType, x.Name == "" ? null : x.Name)));
        (await admin.Quotas.AlterAsync(
            new Dictionary<QuotaEntity, IReadOnlyDictionary<string, double?>> { [entity] = changes })).ThrowFirst();
    }

    private Task<IReadOnlyDictionary<QuotaEntity, IReadOnlyDictionary<string, double>>> QuotasAsync() =>
        admin.Quotas.DescribeAsync(entities.Select(FilterOf), strict: true);

    private static QuotaFilter FilterOf(ConfigEntity entity) => entity.Name switch
    {
        null => new(entity.QuotaType, QuotaMatch.Any),
        "" => new(entity.QuotaType, QuotaMatch.Default, ""),
        _ => new(entity.QuotaType, QuotaMatch.Exact, entity.Name),
    };
}
