namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>The users of a SASL mechanism that has passwords.</summary>
internal interface IPasswords
{
    bool Accepts(string user, string password);

    /// <summary>Returns a secret that changes with a user's password, or null for an unknown user.</summary>
    byte[]? SecretOf(string user);
}
