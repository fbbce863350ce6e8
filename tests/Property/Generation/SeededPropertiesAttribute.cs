using System.Runtime.CompilerServices;
using FsCheck.Xunit;

[assembly: KRaftSharp.Tests.Property.Generation.SeededProperties]

namespace KRaftSharp.Tests.Property.Generation;

/// <summary>Gives every property of the assembly <see cref="GeneratedValues.Seed"/>.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class SeededPropertiesAttribute : PropertiesAttribute
{
    public SeededPropertiesAttribute(
        [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Replay = GeneratedValues.Seed;
}
