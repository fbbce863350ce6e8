using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>A browser tab with the console. Disposal fails after a script error or a request to another site.</summary>
internal sealed class ConsolePage : IAsyncDisposable
{
    private readonly List<string> _errors = [];
    private readonly string _origin;

    public ConsolePage(IPage page, string origin)
    {
        (Page, _origin) = (page, origin);
        page.PageError += (_, error) => _errors.Add(error);
        page.Console += (_, message) =>
        {
            // A violation of the content security policy is such a message too.
            if (message.Type == "error" && !message.Text.StartsWith("Failed to load", StringComparison.Ordinal))
            {
                _errors.Add(message.Text);
            }
        };
    }

    public IPage Page { get; }

    // The open dialog, or the page if there is none.
    private ILocator Front => Page.Locator("body, dialog[open]").Last;

    public async Task GoAsync(string address)
    {
        // The marker disappears when the next view replaces this one.
        await Page.EvaluateAsync(
            "hash => hash === location.hash || document.querySelector('h1')?.classList.add('loading')", $"#/{address}");
        await Page.GotoAsync($"{_origin}/#/{address}");
        await Page.Locator("main:has(h1):not(:has(.loading, [aria-busy=true]))").WaitForAsync();
    }

    public ILocator Button(string name) => Front.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).First;

    public ILocator Field(string label) => Front.GetByLabel(label, new() { Exact = true });

    public Task ClickAsync(string name) => Button(name).ClickAsync();

    /// <summary>Fills inputs and chooses options, given as labels and values in turn.</summary>
    public async Task FillAsync(params string[] pairs)
    {
        foreach (string[] pair in pairs.Chunk(2))
        {
            ILocator field = Field(pair[0]);
            await (await field.EvaluateAsync<bool>("field => field.tagName === 'SELECT'")
                ? field.SelectOptionAsync(pair[1])
                : field.FillAsync(pair[1]));
        }
    }

    /// <summary>Opens the dialog of a button, and fills it.</summary>
    public async Task BeginAsync(string button, params string[] pairs)
    {
        await ClickAsync(button);
        await Page.Locator("dialog form").WaitForAsync();
        await FillAsync(pairs);
    }

    public async Task SubmitAsync(string expected, string selector = "#toast")
    {
        await Page.EvaluateAsync("document.getElementById('toast').replaceChildren()");
        await Front.Locator(".primary").ClickAsync();
        await ShowsAsync(expected, selector);
    }

    public ILocatorAssertions Expect(string selector) => Assertions.Expect(Page.Locator(selector));

    public Task ShowsAsync(string text, string selector = "body") => Expect(selector).ToContainTextAsync(text);

    /// <summary>Checks accessibility and width, and saves a screenshot in artifacts/console.</summary>
    public async Task AuditAsync(string name)
    {
        // Page.RunAxe would load axe again, and open a second tab, for each call.
        if (await Page.EvaluateAsync<bool>("!window.axe"))
        {
            await Page.EvaluateAsync(new BundledAxeScriptProvider().GetScript());
        }

        _errors.AddRange(await Page.EvaluateAsync<string[]>("""
            async name => (await axe.run({ resultTypes: ['violations'] })).violations
              .map(one => `${name}: ${one.help}: ${one.nodes[0].html}`)
            """, name));
        if (await Page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"))
        {
            _errors.Add($"{name} is wider than the window");
        }

        string file = string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-').Take(80));
        await Page.ScreenshotAsync(new() { Path = Repository.PathOf("artifacts", "console", $"{file}.png") });
    }

    /// <summary>Audits the page as it is, and then dark on a phone, where no table may scroll sideways.</summary>
    public async Task AuditWithPhoneAsync(string name)
    {
        await AuditAsync(name);
        PageViewportSizeResult size = Page.ViewportSize!;
        await Page.SetViewportSizeAsync(390, 844);
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await AuditAsync($"{name} phone");
        _errors.AddRange(await CutTablesAsync());
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Light });
        await Page.SetViewportSizeAsync(size.Width, size.Height);
    }

    public Task<string[]> CutTablesAsync() => Page.Locator(".scroll:not(.story *)").EvaluateAllAsync<string[]>(
        "tables => tables.filter(one => one.scrollWidth > one.clientWidth).map(one => one.ariaLabel)");

    public async ValueTask DisposeAsync()
    {
        await Page.CloseAsync();
        Assert.True(_errors.Count == 0, string.Join('\n', _errors));
    }
}
