using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller;

/// <summary>Handles UpdateFeatures (KIP-584, KIP-778). Applies all updates of a request or none.</summary>
/// <remarks>A feature is a named level for the whole cluster, such as metadata.version. A level can be raised only if
/// every registered broker and every controller that still belongs to the cluster (<see cref="Presence"/>) supports it.
/// </remarks>
internal sealed class FeatureControl(ControllerState state)
{
    private enum UpgradeType
    {
        Unknown = 0,
        Upgrade = 1,
        SafeDowngrade = 2,
        UnsafeDowngrade = 3,
    }

    /// <summary>Updates features. Version 0 has only a downgrade flag. Versions 0 and 1 return a result per
    /// feature.</summary>
    public ControllerDecision Update(UpdateFeaturesRequest request, short version)
    {
        UpdateFeaturesResponse response = new() { ErrorMessage = null };
        List<VersionedRecord> records = [];
        short? kraftVersion = null;

        // Other features can depend on the metadata.version of the same request, so its record comes first.
        short metadataLevel = request.FeatureUpdates.FindLast(IsMetadataVersion)?.MaxVersionLevel
            ?? state.MetadataVersion.Level;
        foreach (var update in request.FeatureUpdates.OrderByDescending(IsMetadataVersion))
        {
            // A controller that lacks this level may be gone for good, or may not have found this new leader yet. The
            // request waits until that is known.
            if (CheckControllers(update.Feature, update.MaxVersionLevel, Presence.Unknown) is not null)
            {
                return ControllerDecision.Premature;
            }

            if (Check(update, TypeOf(update, version), metadataLevel) is { } reason)
            {
                response.ErrorCode = ErrorCode.InvalidUpdateVersion;
                response.ErrorMessage = "The update failed for all features since the following feature had an error: "
                    + reason;
                return ControllerDecision.ResponseOnly(response);
            }

            if (update.Feature == KnownFeatures.KRaftVersion)
            {
                kraftVersion = update.MaxVersionLevel;
            }
            else if (update.MaxVersionLevel != LevelOf(update.Feature))
            {
                records.Add(new VersionedRecord(
                    new FeatureLevelRecord { Name = update.Feature, FeatureLevel = update.MaxVersionLevel }, 0));
                if (update.Feature == KnownFeatures.ElrVersion && update.MaxVersionLevel > 0)
                {
                    AddElrSafety(records);
                }
                else if (update.Feature == KnownFeatures.ElrVersion)
                {
                    records.Add(new VersionedRecord(new ClearElrRecord(), 0));
                }
            }
        }

        if (version <= 1)
        {
            response.Results =
            [
                .. request.FeatureUpdates.Select(update =>
                    new UpdateFeaturesResponse.UpdatableFeatureResult
                    {
                        Feature = update.Feature,
                        ErrorMessage = "NONE",
                    }),
            ];
        }

        return new ControllerDecision(request.ValidateOnly ? [] : records, response) { KRaftVersion = kraftVersion };
    }

    /// <summary>Sets the cluster default of min.insync.replicas and removes per-broker values. Eligible leader replicas
    /// require the same value on all brokers.</summary>
    private void AddElrSafety(List<VersionedRecord> records)
    {
        if (!state.Image.Configs.For(ConfigResource.DefaultBroker).ContainsKey(FileSettings.MinInSync))
        {
            int minimum = FileSettingsControl.MinInSyncOf(state.Configs, state.Image) ?? 1;
            records.Add(FileSettingsControl.MinInSyncRecord(minimum));
        }

        foreach ((ConfigResource resource, ConfigSet configs) in state.Image.Configs.Resources)
        {
            if (resource is { Type: ConfigResourceType.Broker, IsDefault: false }
                && configs.Values.ContainsKey(FileSettings.MinInSync))
            {
                records.Add(RemovalFrom(resource.Name));
            }
        }
    }

    private static VersionedRecord RemovalFrom(string broker) => new(
        new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            ResourceName = broker,
            Name = FileSettings.MinInSync,
            Value = null,
        },
        0);

    private static bool IsMetadataVersion(UpdateFeaturesRequest.FeatureUpdateKey update) =>
        update.Feature == MetadataVersion.FeatureName;

    private static UpgradeType TypeOf(UpdateFeaturesRequest.FeatureUpdateKey update, short version) => version switch
    {
        0 => update.AllowDowngrade ? UpgradeType.SafeDowngrade : UpgradeType.Upgrade,
        _ when update.UpgradeType is >= 1 and <= 3 => (UpgradeType)update.UpgradeType,
        _ => UpgradeType.Unknown,
    };

    private short LevelOf(string feature) => feature switch
    {
        MetadataVersion.FeatureName => state.MetadataVersion.Level,
        KnownFeatures.KRaftVersion => state.KRaftVersion(),
        _ => state.Image.Features.LevelOf(feature),
    };

    /// <summary>Validates an update. Returns Kafka's error message or null.</summary>
    private string? Check(UpdateFeaturesRequest.FeatureUpdateKey update, UpgradeType type, short metadataLevel)
    {
        if (CheckLevel(update, type, metadataLevel) is { } invalid)
        {
            return $"Invalid update version {update.MaxVersionLevel} for feature {update.Feature}. {invalid}";
        }

        return IsMetadataVersion(update)
            && CheckMetadataVersion(update.MaxVersionLevel, type) is { } error
            ? $"Unsupported metadata.version downgrade from {state.MetadataVersion.Level} to "
                + $"{update.MaxVersionLevel}. {error}"
            : null;
    }

    private string? CheckLevel(UpdateFeaturesRequest.FeatureUpdateKey update, UpgradeType type, short metadataLevel)
    {
        short level = update.MaxVersionLevel;
        if (type == UpgradeType.Unknown)
        {
            return "The controller does not support the given upgrade type.";
        }

        if (level < 0)
        {
            return "A feature version cannot be less than 0.";
        }

        if (CheckSupport(update.Feature, level) is { } reason)
        {
            return reason;
        }

        short current = LevelOf(update.Feature);
        if (level < current && type == UpgradeType.Upgrade)
        {
            return "Can't downgrade the version of this feature without setting the upgrade type to either safe or "
                + "unsafe downgrade.";
        }

        if (level > current && type != UpgradeType.Upgrade)
        {
            return "Can't downgrade to a newer version.";
        }

        return update.Feature switch
        {
            KnownFeatures.KRaftVersion => level < current ? "Can't downgrade the version of this feature." : null,
            MetadataVersion.FeatureName => null,
            _ => CheckDependency(update.Feature, level, metadataLevel),
        };
    }

    private string? CheckSupport(string name, short level)
    {
        string self = $"Local controller {state.Options.NodeId}";
        if (!KnownFeatures.TryGet(name, out FeatureDefinition? known))
        {
            return $"{self} does not support this feature.";
        }

        if (!known.Supported.Contains(level))
        {
            return $"{self} only supports versions {known.Supported}";
        }

        foreach (BrokerRegistration broker in state.Image.Cluster.Brokers.Values)
        {
            if (Unsupported($"Broker {broker.Id}", broker.Features, name, level) is { } reason)
            {
                return reason;
            }
        }

        return CheckControllers(name, level, Presence.Present);
    }

    private string? CheckControllers(string name, short level, Presence presence)
    {
        foreach (ControllerRegistration controller in state.Image.Cluster.Controllers.Values)
        {
            if (controller.Id != state.Options.NodeId && state.PresenceOf(controller.Id) == presence
                && Unsupported($"Controller {controller.Id}", controller.Features, name, level) is { } reason)
            {
                return reason;
            }
        }

        return null;
    }

    private static string? Unsupported(
        string node, IReadOnlyDictionary<string, VersionRange> features, string name, short level)
    {
        if (level == 0)
        {
            return null;
        }

        if (!features.TryGetValue(name, out VersionRange range))
        {
            return $"{node} does not support this feature.";
        }

        return range.Contains(level) ? null : $"{node} only supports versions {range}";
    }

    private string? CheckMetadataVersion(short level, UpgradeType type)
    {
        MetadataVersion target = new(level);
        if (target >= state.MetadataVersion || !MetadataVersion.MetadataChangedBetween(target, state.MetadataVersion))
        {
            return null;
        }

        return type == UpgradeType.UnsafeDowngrade
            ? "Unsafe metadata downgrade is not supported in this version."
            : "Refusing to perform the requested downgrade because it might delete metadata information.";
    }

    private static string? CheckDependency(string name, short level, short metadataLevel)
    {
        KnownFeatures.TryGet(name, out FeatureDefinition? known);
        return known!.Requires.TryGetValue(level, out MetadataVersion needed) && metadataLevel < needed.Level
            ? $"{name}={level} requires {MetadataVersion.FeatureName} to be at least {needed.Level}"
            : null;
    }
}
