using System.Globalization;

namespace Raft.ReplicatedActors.Typed;

/// <summary>Gets the actors whose key is a Guid or a number with a text. Their names are like <c>42/north</c>.</summary>
public static class CompoundKeys
{
    /// <summary>The first one ends the first part, so the text may contain more.</summary>
    internal const char Separator = '/';

    /// <summary>Returns an actor. This sends nothing.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="actors">Sends the calls.</param>
    /// <param name="id">The first part of its key.</param>
    /// <param name="text">The second part, which may be empty.</param>
    /// <exception cref="ArgumentException">The name would have more than 255 characters.</exception>
    public static TActor Get<TActor>(this IActorClient actors, Guid id, string text)
        where TActor : IActor<(Guid, string)> => actors.Get<TActor>(NameOf(id, text));

    /// <inheritdoc cref="Get{TActor}(IActorClient, Guid, string)"/>
    public static TActor Get<TActor>(this IActorClient actors, long id, string text)
        where TActor : IActor<(long, string)> => actors.Get<TActor>(NameOf(id, text));

    /// <summary>Returns another actor for a handler. Its calls behave as <see cref="ActorContext.Get"/> describes.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="id">The first part of its key.</param>
    /// <param name="text">The second part, which may be empty.</param>
    /// <exception cref="ActorRefusedException">The name would have more than 255 characters.</exception>
    public static TActor Get<TActor>(this ActorContext context, Guid id, string text)
        where TActor : IActor<(Guid, string)> => context.Get<TActor>(NameOf(id, text));

    /// <inheritdoc cref="Get{TActor}(ActorContext, Guid, string)"/>
    public static TActor Get<TActor>(this ActorContext context, long id, string text)
        where TActor : IActor<(long, string)> => context.Get<TActor>(NameOf(id, text));

    /// <summary>Returns both parts of an actor's key.</summary>
    /// <typeparam name="TId">The type of the first.</typeparam>
    /// <inheritdoc cref="ActorReferences.GetName" path="/*[not(self::summary)]"/>
    public static (TId Id, string Text) GetKey<TId>(this IActor<(TId, string)> actor)
        where TId : IParsable<TId> => actor.GetName().Split(Separator, 2) is [var id, var text]
        ? (TId.Parse(id, CultureInfo.InvariantCulture), text)
        : throw new FormatException($"The name '{actor.GetName()}' is not a compound key.");

    internal static string NameOf<TId>(TId id, string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return string.Create(CultureInfo.InvariantCulture, $"{id}{Separator}{text}");
    }
}
