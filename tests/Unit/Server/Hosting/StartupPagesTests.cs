using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class StartupPagesTests
{
    [Fact]
    public void UnchangedRanges_MappingsOfAProcess_AreOnlyThoseThatTheFileRestores()
    {
        const string Maps = """
            1000-2000 r--p 00000000 fe:00 77                         /opt/my tools/kraftsharp
            Rss:                   4 kB
            Anonymous:             0 kB
            VmFlags: rd mr mw me sd ab
            2000-3000 r-xp 00001000 fe:00 77                         /opt/my tools/kraftsharp
            Anonymous:             0 kB
            3000-4000 r--p 00002000 fe:00 77                         /opt/my tools/kraftsharp
            Anonymous:             4 kB
            4000-5000 rw-p 00003000 fe:00 77                         /opt/my tools/kraftsharp
            Anonymous:             0 kB
            5000-6000 r--p 00000000 00:00 0
            Anonymous:             0 kB
            6000-7000 r-xp 00000000 fe:00 78                         /usr/lib/libc.so.6
            Anonymous:             0 kB
            """;

        Assert.Equal(
            [(0x1000, 0x2000), (0x2000, 0x3000)],
            StartupPages.UnchangedRanges(Maps.Split('\n'), "/opt/my tools/kraftsharp")
                .Select(range => ((int)range.Start, (int)range.End)));
    }
}
