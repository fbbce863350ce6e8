using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>The dependencies between the rooms of one folder. Each subfolder is a room, and the folder's own files are
/// the room ".".</summary>
internal sealed class RoomGraph
{
    private readonly string _folder;
    private readonly ILookup<string, (string Room, Use Use)> _uses;
    private readonly string[] _rooms;

    private RoomGraph(string folder, IEnumerable<string> files, IEnumerable<Use> uses)
    {
        _folder = folder;
        _rooms = [.. files.Where(Contains).Select(RoomOf).Distinct().Order(StringComparer.Ordinal)];
        _uses = uses.Where(use => Contains(use.From) && Contains(use.To) && RoomOf(use.From) != RoomOf(use.To))
            .ToLookup(use => RoomOf(use.From), use => (RoomOf(use.To), use));
    }

    /// <summary>The dependencies that are part of a circle, each with the names that cause it.</summary>
    public IEnumerable<string> Circles =>
        from room in _rooms
        from edge in _uses[room].GroupBy(edge => edge.Room, edge => edge.Use)
        where Below(edge.Key).Contains(room)
        let names = edge.Take(6).Select(use => $"{Path.GetFileNameWithoutExtension(use.From)} uses {use.Name}")
        select $"{_folder} {room} -> {edge.Key} ({edge.Count()}): {string.Join(", ", names)}";

    /// <summary>Builds a graph for a project's folder and for each folder in it that has subfolders.</summary>
    public static IReadOnlyList<RoomGraph> Of(string project, IReadOnlyList<SyntaxTree> files)
    {
        Use[] uses = [.. FindUses(files)];
        string[] paths = [.. files.Select(file => file.FilePath)];
        return
        [
            .. paths.SelectMany(path => path.Index().Where(at => at.Item == '/' && at.Index >= project.Length)
                    .Select(at => path[..(at.Index + 1)]))
                .Distinct().Order(StringComparer.Ordinal)
                .Select(folder => new RoomGraph(folder, paths, uses)).Where(graph => graph._rooms.Length > 1),
        ];
    }

    /// <summary>Lists the rooms from the lowest floor up, each with the rooms that it uses.</summary>
    public override string ToString()
    {
        Dictionary<string, int> floors = [];
        StringBuilder text = new(_folder);
        foreach (string room in _rooms.OrderBy(Floor))
        {
            text.AppendLine().AppendJoin(' ', " ", Floor(room), room, Below(room).Contains(room) ? "CIRCLE ->" : "->")
                .Append(' ')
                .AppendJoin(' ', _uses[room].Select(edge => edge.Room).Distinct().Order(StringComparer.Ordinal));
        }

        return text.ToString();

        int Floor(string room) => floors.TryGetValue(room, out int floor) ? floor : floors[room] =
            Below(room).Where(other => !Below(other).Contains(room)).Select(Floor).DefaultIfEmpty().Max() + 1;
    }

    // The compiler resolves the names: using directives miss parent namespaces, and a property can have a type's name.
    private static IEnumerable<Use> FindUses(IReadOnlyList<SyntaxTree> files)
    {
        var compilation = CSharpCompilation.Create(
            "Rooms", files, [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)]);
        ILookup<string, string?> declaredIn = (
            from file in files
            from node in file.GetRoot().DescendantNodes(node => node is not TypeDeclarationSyntax)
            let name = (node as BaseTypeDeclarationSyntax)?.Identifier
                ?? (node as DelegateDeclarationSyntax)?.Identifier
            where name is not null
            select (name.Value.Text, Folder: Path.GetDirectoryName(file.FilePath)))
            .ToLookup(type => type.Text, type => (string?)type.Folder);
        return
            from file in files
            let model = compilation.GetSemanticModel(file)
            let folder = Path.GetDirectoryName(file.FilePath)
            from names in file.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
                .GroupBy(name => name.Identifier.Text)
            where declaredIn[names.Key].Any(other => other != folder)
            from type in names.Select(name => SymbolOf(name, model)).OfType<INamedTypeSymbol>().Take(1)
            from declaration in type.DeclaringSyntaxReferences
            select new Use(file.FilePath, declaration.SyntaxTree.FilePath, names.Key);
    }

    // GetSymbolInfo compiles the whole method. A lookup from the enclosing type finds the same types, because the names
    // of locals and parameters begin in lower case.
    private static ISymbol? SymbolOf(SimpleNameSyntax name, SemanticModel model)
    {
        bool isType = SyntaxFacts.IsInNamespaceOrTypeContext(name);
        INamespaceOrTypeSymbol? container = null;
        if (QualifierOf(name) is { } qualifier)
        {
            container = qualifier.DescendantNodesAndSelf().OfType<SimpleNameSyntax>().LastOrDefault() is { } last
                && last.Span.End == qualifier.Span.End ? SymbolOf(last, model) as INamespaceOrTypeSymbol : null;
            if (container is null)
            {
                return null;
            }
        }
        else if (name.Parent is MemberBindingExpressionSyntax or NameColonSyntax or NameEqualsSyntax
            || (name.Parent is AssignmentExpressionSyntax assignment && assignment.Left == name))
        {
            return null;
        }

        TypeDeclarationSyntax? type = name.FirstAncestorOrSelf<TypeDeclarationSyntax>();
        int position = type is null || name.SpanStart < type.OpenBraceToken.SpanStart || type.Members.Count == 0
            ? (type ?? (SyntaxNode)name).SpanStart
            : type.OpenBraceToken.SpanStart;
        ISymbol[] found =
        [
            .. (isType ? model.LookupNamespacesAndTypes(position, container, name.Identifier.Text)
                : model.LookupSymbols(position, container, name.Identifier.Text))
            .Where(symbol => symbol is not INamedTypeSymbol named || named.Arity == name.Arity),
        ];
        return found.FirstOrDefault();
    }

    private static ExpressionSyntax? QualifierOf(SimpleNameSyntax name) => name.Parent switch
    {
        QualifiedNameSyntax qualified when qualified.Right == name => qualified.Left,
        MemberAccessExpressionSyntax access when access.Name == name => access.Expression,
        _ => null,
    };

    private bool Contains(string file) => file.StartsWith(_folder, StringComparison.Ordinal);

    private string RoomOf(string file) => file[_folder.Length..].Split('/') is [string room, _, ..] ? room : ".";

    private HashSet<string> Below(string room)
    {
        HashSet<string> reached = [];
        Stack<string> open = new([room]);
        while (open.TryPop(out string? next))
        {
            foreach (string used in _uses[next].Select(edge => edge.Room).Where(reached.Add))
            {
                open.Push(used);
            }
        }

        return reached;
    }

    private sealed record Use(string From, string To, string Name);
}
