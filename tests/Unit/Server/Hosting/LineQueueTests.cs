using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class LineQueueTests
{
    [Fact]
    public async Task Add_WhileTheReaderHangs_KeepsTheNewestLinesAndCountsTheOthers()
    {
        const int Kept = 4;
        using HangingWriter output = new();
        LineQueue queue = new(new LineWriter(output, count => $"{count} lost"));
        string[] lines = [.. "abcdefg".Select(letter => new string(letter, LineQueue.MaxChars / Kept))];
        queue.Add("first");
        await output.Entered.Task;

        Array.ForEach(lines, queue.Add);
        Assert.False(queue.Drain(TimeSpan.Zero));
        output.Released.SetResult();

        Assert.True(queue.Drain(TimeSpan.FromMinutes(5)));
        Assert.Equal(["first", "3 lost", .. lines[^Kept..], ""], output.ToString().Split(output.NewLine));
    }

    private sealed class HangingWriter : StringWriter
    {
        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public override void Flush()
        {
            Entered.TrySetResult();
            Released.Task.Wait();
        }
    }
}
