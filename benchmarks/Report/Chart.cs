using System.Globalization;
using System.Text;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>A bar chart in SVG of KRaftSharp beside Apache Kafka, with one pair of bars for each quantity.</summary>
internal static class Chart
{
    private const int Width = 720;
    private const int BarLeft = 116;
    private const int BarWidth = 480;
    private const int PairHeight = 72;

    private static readonly (string Name, string Color)[] Sides =
        [("KRaftSharp", "#2563c9"), ("Apache Kafka", "#8a919c")];

    public static string Of(IReadOnlyList<Headline> headlines)
    {
        // The chart has its own background, so that it can be read on light and on dark pages.
        StringBuilder svg = new($"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {Width} {(headlines.Count * PairHeight) + 20}"
             width="{Width}" font-family="system-ui, sans-serif" font-size="13" fill="#1f2430">
            <title>KRaftSharp beside Apache Kafka</title>
            <rect width="100%" height="100%" rx="8" fill="#f6f8fa"/>

            """);
        foreach ((int index, Headline headline) in headlines.Index())
        {
            int top = 28 + (index * PairHeight);
            svg.Append(CultureInfo.InvariantCulture, $"""
                <text x="16" y="{top}"><tspan font-weight="600">{headline.Name}</tspan>
                 (less is better)</text>

                """);
            foreach ((int side, double value) in headline.Medians.Index())
            {
                int y = top + 8 + (side * 20);
                double width = Math.Max(2, BarWidth * value / headline.Medians.Max());
                svg.Append(CultureInfo.InvariantCulture, $"""
                    <text x="16" y="{y + 12}">{Sides[side].Name}</text>
                    <rect x="{BarLeft}" y="{y}" width="{width:F0}" height="15" rx="2" fill="{Sides[side].Color}"/>
                    <text x="{BarLeft + width + 6:F0}" y="{y + 12}">{headline.Cell(side)}</text>

                    """);
            }
        }

        return svg.Append("</svg>\n").ToString();
    }
}

/// <summary>A quantity that the README and the chart repeat: KRaftSharp's value, then Kafka's.</summary>
internal sealed record Headline(string Name, string Unit, double[] Medians)
{
    public string Cell(int side) => $"{Figure.Format(Medians[side])} {Unit}";
}
