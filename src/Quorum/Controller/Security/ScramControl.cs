using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Security;

/// <summary>Handles AlterUserScramCredentials (KIP-554, KIP-900). Stores derived keys, not the salted
/// password.</summary>
internal sealed class ScramControl(ControllerState state, UserRemovalControl removals)
{
    public ControllerDecision Alter(AlterUserScramCredentialsRequest request)
    {
        Dictionary<string, ApiError> errors = new(StringComparer.Ordinal);
        Dictionary<string, VersionedRecord> changes = new(StringComparer.Ordinal);
        List<string> users = [];
        foreach (AlterUserScramCredentialsRequest.ScramCredentialDeletion deletion in request.Deletions)
        {
            Add(deletion.Name, CheckDeletion(deletion), () => new RemoveUserScramCredentialRecord
            {
                Name = deletion.Name,
                Mechanism = deletion.Mechanism,
            });
        }

        foreach (AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion in request.Upsertions)
        {
            Add(upsertion.Name, CheckUpsertion(upsertion), () => ToRecord(upsertion));
        }

        AlterUserScramCredentialsResponse response = new();
        foreach (string user in users)
        {
            ApiError error = errors.GetValueOrDefault(user);
            response.Results.Add(new() { User = user, ErrorCode = error.Code, ErrorMessage = error.Message });
        }

        // The tokens come first. If only a part of the records is committed, the deletion can then be repeated.
        VersionedRecord[] credentials = [.. users.Where(changes.ContainsKey).Select(user => changes[user])];
        VersionedRecord[] tokens =
        [
            .. credentials.Select(static one => one.Record).OfType<RemoveUserScramCredentialRecord>()
                .SelectMany(deletion => removals.OnDeletion(deletion.Name)),
        ];
        return new ControllerDecision([.. tokens, .. credentials], response, IsAtomic: tokens.Length == 0);

        void Add(string user, ApiError error, Func<IMetadataRecord> record)
        {
            if (!errors.ContainsKey(user) && !changes.ContainsKey(user))
            {
                users.Add(user);
            }

            if (errors.ContainsKey(user))
            {
                return;
            }

            if (!state.MetadataVersion.IsScramSupported)
            {
                error = new(ErrorCode.UnsupportedVersion, "SCRAM needs metadata.version 3.5-IV2 or later.");
            }

            if (changes.Remove(user))
            {
                error = new(
                    ErrorCode.DuplicateResource, "A user credential cannot be altered twice in the same request");
            }

            if (error.IsFailure)
            {
                errors[user] = error;
            }
            else
            {
                changes[user] = new VersionedRecord(record(), 0);
            }
        }
    }

    private static ApiError Check(string user, sbyte mechanism)
    {
        if (user.Length == 0)
        {
            return new(ErrorCode.UnacceptableCredential, "Username must not be empty");
        }

        return ScramAlgorithm.Find(mechanism) is not null
            ? ApiError.None
            : new(ErrorCode.UnsupportedSaslMechanism, "Unknown SCRAM mechanism");
    }

    private ApiError CheckDeletion(AlterUserScramCredentialsRequest.ScramCredentialDeletion deletion)
    {
        ApiError error = Check(deletion.Name, deletion.Mechanism);
        return error.IsFailure || state.Image.Scram.Credentials.ContainsKey((deletion.Mechanism, deletion.Name))
            ? error
            : new(ErrorCode.ResourceNotFound, "Attempt to delete a user credential that does not exist");
    }

    private static ApiError CheckUpsertion(AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion)
    {
        ApiError error = Check(upsertion.Name, upsertion.Mechanism);
        if (error.IsFailure)
        {
            return error;
        }

        if (ScramName.Check(upsertion.Name) is { } reason)
        {
            return new(ErrorCode.UnacceptableCredential, reason);
        }

        return upsertion.Iterations switch
        {
            < ScramAlgorithm.MinIterations => new(ErrorCode.UnacceptableCredential, "Too few iterations"),
            > ScramAlgorithm.MaxIterations => new(ErrorCode.UnacceptableCredential, "Too many iterations"),
            _ when upsertion.SaltedPassword.Length == 0 => new(ErrorCode.UnknownServerError),
            _ => ApiError.None,
        };
    }

    private static UserScramCredentialRecord ToRecord(
        AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion)
    {
        ScramAlgorithm algorithm = ScramAlgorithm.Find(upsertion.Mechanism)!;
        byte[] password = upsertion.SaltedPassword.ToArray();
        return new UserScramCredentialRecord
        {
            Name = upsertion.Name,
            Mechanism = upsertion.Mechanism,
            Salt = upsertion.Salt.ToArray(),
            StoredKey = algorithm.StoredKey(password),
            ServerKey = algorithm.ServerKey(password),
            Iterations = upsertion.Iterations,
        };
    }
}
