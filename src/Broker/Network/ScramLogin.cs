using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Network;

/// <summary>The credential in the metadata with which a connection has logged in.</summary>
/// <param name="Name">The name of a user, or the id of a delegation token.</param>
internal sealed record ScramLogin(string Name, bool IsToken)
{
    /// <summary>True if the token exists, or if the user has a password for any mechanism.</summary>
    public bool ExistsIn(MetadataImage image) => IsToken
        ? image.DelegationTokens.Tokens.ContainsKey(Name)
        : image.Scram.Credentials.ContainsKey((ScramAlgorithm.Sha256.Number, Name))
            || image.Scram.Credentials.ContainsKey((ScramAlgorithm.Sha512.Number, Name));
}
