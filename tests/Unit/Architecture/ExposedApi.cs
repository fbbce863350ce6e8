using Microsoft.CodeAnalysis;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Lists the types of an assembly that a caller can reach from some of them, with their members.</summary>
internal static class ExposedApi
{
    private static readonly SymbolDisplayFormat Name = new(
        typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameAndContainingTypes,
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes
            | SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    private static readonly SymbolDisplayFormat Member = new(
        typeQualificationStyle: Name.TypeQualificationStyle,
        genericsOptions: Name.GenericsOptions | SymbolDisplayGenericsOptions.IncludeTypeConstraints,
        memberOptions: SymbolDisplayMemberOptions.IncludeType | SymbolDisplayMemberOptions.IncludeModifiers
            | SymbolDisplayMemberOptions.IncludeParameters | SymbolDisplayMemberOptions.IncludeConstantValue
            | SymbolDisplayMemberOptions.IncludeRef | SymbolDisplayMemberOptions.IncludeAccessibility,
        parameterOptions: SymbolDisplayParameterOptions.IncludeType | SymbolDisplayParameterOptions.IncludeName
            | SymbolDisplayParameterOptions.IncludeModifiers | SymbolDisplayParameterOptions.IncludeDefaultValue
            | SymbolDisplayParameterOptions.IncludeExtensionThis,
        propertyStyle: SymbolDisplayPropertyStyle.ShowReadWriteDescriptor,
        miscellaneousOptions: Name.MiscellaneousOptions);

    /// <summary>Returns one line for each type, base type and member. The lines are sorted.</summary>
    public static string[] Of(IAssemblySymbol assembly, IEnumerable<ITypeSymbol> roots)
    {
        HashSet<INamedTypeSymbol> found = new(SymbolEqualityComparer.Default);
        Queue<ITypeSymbol> pending = new(roots);
        while (pending.TryDequeue(out ITypeSymbol? next))
        {
            foreach (INamedTypeSymbol type in PartsOf(next))
            {
                if (SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, assembly)
                    && IsVisible(type) && found.Add(type))
                {
                    TypesIn(type).ToList().ForEach(pending.Enqueue);
                }
            }
        }

        return [.. found.SelectMany(LinesOf).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the public types of a namespace and of the namespaces in it.</summary>
    public static IEnumerable<INamedTypeSymbol> PublicTypesOf(INamespaceSymbol space) =>
        space.GetTypeMembers().Where(IsVisible).Concat(space.GetNamespaceMembers().SelectMany(PublicTypesOf));

    public static IEnumerable<INamedTypeSymbol> BasesOf(INamedTypeSymbol type) =>
        type.BaseType is { SpecialType: SpecialType.None } parent ? [parent, .. type.Interfaces] : type.Interfaces;

    private static IEnumerable<string> LinesOf(INamedTypeSymbol type) => BasesOf(type).Where(IsVisible)
        .Select(parent => $"is {parent.ToDisplayString(Name)}")
        .Concat(MembersOf(type).Where(member => member is not ITypeSymbol).Select(it => it.ToDisplayString(Member)))
        .Append(KindOf(type))
        .Select(line => $"{type.ToDisplayString()}: {line}");

    private static string KindOf(INamedTypeSymbol type) => type switch
    {
        { EnumUnderlyingType: { } number } => $"enum of {number}",
        { IsRefLikeType: true } => "ref struct",
        { IsValueType: true } => "struct",
        { TypeKind: TypeKind.Interface } => "interface",
        { IsSealed: true } => "sealed class",
        { IsAbstract: true } => "abstract class",
        _ => "class",
    };

    // Accessors are a part of the line of their property. Every struct has a constructor without parameters.
    private static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol type) => type.GetMembers().Where(member =>
        IsVisible(member) && member is not IMethodSymbol { AssociatedSymbol: not null }
        && !(type.IsValueType && member is IMethodSymbol { MethodKind: MethodKind.Constructor, Parameters: [] }));

    private static IEnumerable<ITypeSymbol> TypesIn(INamedTypeSymbol type) =>
        MembersOf(type).SelectMany(TypesInMember).Concat(BasesOf(type));

    private static IEnumerable<ITypeSymbol> TypesInMember(ISymbol member) => member switch
    {
        IMethodSymbol method =>
        [
            method.ReturnType, .. method.Parameters.Select(parameter => parameter.Type),
            .. method.TypeParameters.SelectMany(parameter => parameter.ConstraintTypes),
        ],
        IPropertySymbol property => [property.Type, .. property.Parameters.Select(parameter => parameter.Type)],
        IFieldSymbol field => [field.Type],
        IEventSymbol raised => [raised.Type],
        ITypeSymbol nested => [nested],
        _ => [],
    };

    private static IEnumerable<INamedTypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => PartsOf(array.ElementType),
        INamedTypeSymbol named => [named.OriginalDefinition, .. named.TypeArguments.SelectMany(PartsOf)],
        _ => [],
    };

    private static bool IsVisible(ISymbol symbol) => symbol.DeclaredAccessibility
        is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal;
}
