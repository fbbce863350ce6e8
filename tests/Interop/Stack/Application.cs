namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>A program that brings the numbers from 1 on into its topic, exactly once.</summary>
internal abstract class Application
{
    protected Application(string name, Workbench bench)
    {
        (Name, Bench, Folder) = (name, bench, Directory.CreateDirectory(bench.PathOf(name)).FullName);
        Jvm = new Jvm(name, Folder);
    }

    public string Name { get; }

    public virtual string Topic => Name;

    protected Workbench Bench { get; }

    protected string Folder { get; }

    protected Jvm Jvm { get; }

    public abstract Task InstallAsync();

    public abstract Task StartAsync(string bootstrap);

    /// <summary>Stops as the page says for a planned move.</summary>
    public virtual Task LeaveAsync(string nextBootstrap) => Jvm.EndAsync("TERM");

    public virtual Task KillAsync() => Jvm.EndAsync("KILL");

    /// <summary>Adds input for a program that does not read the topic of the numbers.</summary>
    public virtual Task FeedAsync(string[] numbers) => Task.CompletedTask;

    /// <summary>Fails if waiting for more output is of no use.</summary>
    public virtual Task CheckAliveAsync()
    {
        Jvm.CheckAlive();
        return Task.CompletedTask;
    }

    /// <summary>Counts an output outside the cluster, and returns its line of the report.</summary>
    public virtual Task<string> CountSinkAsync(int last) => Task.FromResult("");
}
