using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace KRaftSharp.Style;

/// <summary>Reports the using directives that the compiler finds unused, but does not show.</summary>
/// <remarks>The SDK's rule for this comes only with all its style analyzers. They run whatever their severity is, and
/// take longer than all other analyzers together.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class UnusedUsings : DiagnosticAnalyzer
{
    private const string HiddenByTheCompiler = "CS8019";

    private static readonly DiagnosticDescriptor Rule = new(
        "STYLE001", "Unused using directive", "Remove this using directive, which is not needed", "Style",
        DiagnosticSeverity.Warning, isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterSemanticModelAction(file =>
        {
            foreach (Diagnostic found in file.SemanticModel.GetDiagnostics(null, file.CancellationToken)
                .Where(found => found.Id == HiddenByTheCompiler))
            {
                file.ReportDiagnostic(Diagnostic.Create(Rule, found.Location));
            }
        });
    }
}
