using System.Diagnostics.CodeAnalysis;
using FsCheck.Xunit;

[assembly: KRaftSharp.Tests.SeededProperties]

namespace KRaftSharp.Tests;

/// <summary>Gives every property of the assembly <see cref="GeneratedValues.Seed"/>.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
[SuppressMessage("Usage", "xUnit3003", Justification = "It marks no test, so it needs no line of source.")]
internal sealed class SeededPropertiesAttribute : PropertiesAttribute
{
    public SeededPropertiesAttribute() => Replay = GeneratedValues.Seed;
}
