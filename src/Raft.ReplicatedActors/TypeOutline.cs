using System.Diagnostics;
using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// What the library reads from a type by reflection, as text. An edit of a method's body changes none of it, although the
/// compiler then adds lambdas, closures and attributes.
/// </summary>
internal static class TypeOutline
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <returns>Null if hot reload can't edit the type, because it is optimised.</returns>
    public static string? Of(Type type) => type.Assembly.GetCustomAttribute<DebuggableAttribute>()?.IsJITOptimizerDisabled == true
        ? UserCode.OrDefault(() => string.Join(
            '\n', type.GetMembers(Declared).Where(Counts).Append(type).Select(Describe).Order(StringComparer.Ordinal))) ?? ""
        : null;

    /// <summary>Returns the types that are cached with a type. The fields of an actor are its services, and not stored.</summary>
    public static IEnumerable<Type> PartsOf(Type type, bool isEditable) =>
        type.HasElementType ? [type.GetElementType()!]
        : type.IsConstructedGenericType ? [type.GetGenericTypeDefinition(), .. type.GenericTypeArguments]
        : !isEditable ? []
        : ((IEnumerable<Type?>)[type.BaseType, .. type.IsAssignableTo(typeof(ReplicatedActor)) || type.IsInterface
            ? type.GetInterfaces()
            : UserCode.OrDefault(() => FieldTypesOf(type)) ?? []]).OfType<Type>();

    private static Type[] FieldTypesOf(Type type) =>
        [.. type.GetFields(Declared).Where(field => !field.IsStatic).Select(field => field.FieldType)];

    private static bool Counts(MemberInfo member) => member switch
    {
        FieldInfo field => !field.IsStatic || field.DeclaringType!.IsEnum,
        PropertyInfo property => property.GetAccessors(nonPublic: true).Any(one => !one.IsStatic),
        ConstructorInfo constructor => !constructor.IsStatic,
        MethodInfo method => method.IsVirtual || method.Name == "Handle",
        _ => false,
    };

    private static string Describe(MemberInfo member) => $"{member} {Marks(member.CustomAttributes)} " + member switch
    {
        PropertyInfo property => $"{property.GetMethod?.IsPublic} {property.SetMethod?.IsPublic}",
        MethodBase method => string.Join(',', method.GetParameters().Select(one => one.Name + Marks(one.CustomAttributes))),
        _ => "",
    };

    private static string Marks(IEnumerable<CustomAttributeData> attributes) => string.Concat(attributes
        .Where(one => one.AttributeType.Namespace is not ("System.Runtime.CompilerServices" or "System.Diagnostics"))
        .Select(one => one.ToString())
        .Order(StringComparer.Ordinal));
}
