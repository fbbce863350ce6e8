namespace KRaftSharp.Tests;

/// <summary>Skips the current test if the machine lacks something. scripts/test.sh prints each reason once.</summary>
internal static class Require
{
    /// <summary>Wine 8 lacks a call that .NET makes for each RSA key, and the libraries for qemu include no OpenSSL.
    /// So tests/Platforms sets this switch.</summary>
    public const string WithoutRsaSwitch = "KRaftSharp.Tests.WithoutRsa";

    /// <param name="reasons">For each need, null if it is met, or else the reason to skip.</param>
    public static void All(params string?[] reasons)
    {
        if (Array.Find(reasons, reason => reason is not null) is { } missing)
        {
            Assert.Skip(missing);
        }
    }

    public static void Linux() => Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");

    public static void Links() => Assert.SkipWhen(OperatingSystem.IsWindows(), "symbolic links need a privilege");

    public static void Rsa() =>
        Assert.SkipWhen(AppContext.TryGetSwitch(WithoutRsaSwitch, out bool isOn) && isOn, "needs RSA keys");
}
