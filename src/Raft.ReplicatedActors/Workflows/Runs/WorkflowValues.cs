using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// Writes and reads inputs, signals and results. Each is stored with its shape, as an <see cref="Outcome"/> in Base64url, so that
/// no later build misreads it. Thread-safe.
/// </summary>
/// <param name="catalog">Has the program's codec.</param>
internal readonly struct WorkflowValues(ActorCatalog catalog)
{
    /// <summary>In Base64url and with its shape, this fits a command.</summary>
    public const int MaxBytes = 256 << 10;

    private static readonly ActorCatalog OfUnitTests = new([], new JsonRaftCodec(JsonSerializerOptions.Default), 0, 0);
    private static readonly ConcurrentDictionary<Type, Func<WorkflowValues, object, string>> SignalWriters = new();

    /// <param name="owner">Null for a fake, whose values have the default codec.</param>
    public static WorkflowValues Of(IHasCatalog? owner) => new(owner?.Catalog ?? OfUnitTests);

    /// <returns>Null if it has no bytes.</returns>
    public static string? Store(Outcome result) => result.Result.IsEmpty
        ? null
        : Base64Url.EncodeToString(new Outcome { Result = result.Result, ResultShape = result.ResultShape }.ToByteArray());

    public static string JsonOf(string stored) => Parse(stored).Result.ToStringUtf8();

    /// <param name="value">The value.</param>
    /// <param name="subject">Names it in an error.</param>
    /// <exception cref="ActorDefinitionException">It is too large, or would not be read as it was written.</exception>
    public string Write<T>(T value, string subject) => Store(ToOutcome(value, subject, MaxBytes))!;

    public string WriteSignal(object signal) => SignalWriters.GetOrAdd(signal.GetType(), static type => typeof(WorkflowValues)
        .GetMethod(nameof(WriteAs), BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(type)
        .CreateDelegate<Func<WorkflowValues, object, string>>())(this, signal);

    /// <inheritdoc cref="Write" path="/exception"/>
    public Outcome ToOutcome<T>(T value, string subject, int maxBytes)
    {
        var outcome = Outcomes.Done(catalog.Codec.Write(value));
        if (outcome.Result.Length > maxBytes)
            throw new ActorDefinitionException(
                $"{subject} has {outcome.Result.Length} bytes, and a workflow can keep {Readable.Bytes(maxBytes)} of it: "
                + "store the data elsewhere, and pass its name.");
        outcome.ResultShape = catalog.Shapes.Results.TextOf(typeof(T), typeof(string));
        return outcome;
    }

    /// <param name="stored">The value; null for the default.</param>
    /// <param name="subject">The message that it answers, or a text that names it in an error.</param>
    /// <param name="client">Sends the calls of the references in it.</param>
    /// <exception cref="ActorDefinitionException">This build would misread it.</exception>
    public T Read<T>(string? stored, object subject, IActorClient client)
    {
        if (stored is null) return default!;
        var outer = ReferenceConverter.Exchange(client);
        try
        {
            return catalog.Shapes.Results.Read<T>(Outcomes.ResultOf(Parse(stored)), subject);
        }
        finally
        {
            ReferenceConverter.Exchange(outer);
        }
    }

    private static Outcome Parse(string stored) => Outcome.Parser.ParseFrom(Base64Url.DecodeFromChars(stored));

    private static string WriteAs<T>(WorkflowValues values, object signal) => values.Write((T)signal, "The signal");
}
