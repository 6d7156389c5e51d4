using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>
/// What the handler of a command may use besides the state and the command, because it is the same on all nodes; and how an
/// actor acts on others. What it sends leaves after the command is committed, and not if the handler throws.
/// </summary>
/// <param name="name">The actor's name.</param>
/// <param name="command">The command's place in the log; null for a unit test of an actor.</param>
/// <param name="version">The version of the group.</param>
public sealed class ActorContext(string name, CommandContext? command = null, int version = 1)
{
    private readonly List<ActorAction> _actions = [];
    private readonly CommandContext _command = command ?? new CommandContext(new LogIndex(1));

    /// <summary>The actor's name.</summary>
    public string Name => name;

    /// <summary>
    /// The version of the group. Behaviour that differs from version to version depends on it, so that all nodes change at the
    /// same command: <see cref="IActorClient.RaiseVersionAsync"/>.
    /// </summary>
    public int Version => version;

    /// <inheritdoc cref="CommandContext.Time"/>
    public TimeSpan Time => _command.Time;

    /// <inheritdoc cref="CommandContext.Random"/>
    public Random Random => _command.Random;

    /// <inheritdoc cref="CommandContext.NewGuid"/>
    public Guid NewGuid() => _command.NewGuid();

    /// <summary>
    /// What the handler wants to happen, in order. Unit tests compare it with what they expect, for example <c>new
    /// TellActor(typeof(Account), "bob", new Deposit(5))</c>.
    /// </summary>
    public IReadOnlyList<ActorAction> Actions => _actions;

    /// <summary>
    /// Sends a command to another actor, which handles it once. There is no transaction over two actors: this actor's new state
    /// is visible before the other one has the command.
    /// </summary>
    /// <typeparam name="TActor">The class of the other actor.</typeparam>
    /// <param name="to">The name of the other actor.</param>
    /// <param name="message">The command.</param>
    /// <param name="ifRefused">
    /// A command that comes back to this actor if the other one refuses or fails, for example to give back what was taken.
    /// Without it, the refusal appears only in a node's log.
    /// </param>
    /// <exception cref="ActorRefusedException">The name is empty or too long.</exception>
    public void Tell<TActor>(string to, ICommand message, ICommand? ifRefused = null)
        where TActor : ReplicatedActor
    {
        if (ActorName.ProblemOf(to) is { } problem) throw new ActorRefusedException(problem);
        _actions.Add(new TellActor(typeof(TActor), to, message, ifRefused));
    }

    /// <summary>
    /// Sends a command to this actor after some time, even if all nodes were restarted meanwhile. A reminder with the same name
    /// replaces the previous one.
    /// </summary>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="delay">
    /// How long to wait, in log time: while the group has no leader, time stands still. If it is negative, the command fails.
    /// </param>
    /// <param name="message">The command.</param>
    public void Remind(string reminder, TimeSpan delay, ICommand message) =>
        _actions.Add(new SetReminder(reminder, delay, message));

    /// <summary>Removes a reminder. It is not an error if there is none.</summary>
    /// <param name="reminder">The reminder's name.</param>
    public void CancelReminder(string reminder) => _actions.Add(new CancelReminder(reminder));

    /// <summary>
    /// Makes the leader do something outside the actors, such as sending an e-mail: what the service passed to
    /// <c>Deliver&lt;TEffect&gt;</c> in <c>WithReplicatedActors</c>.
    /// </summary>
    /// <typeparam name="TEffect">The type of the effect.</typeparam>
    /// <param name="effect">The effect.</param>
    public void Emit<TEffect>(TEffect effect)
        where TEffect : notnull => _actions.Add(new EmitEffect<TEffect>(effect));

    /// <summary>
    /// Removes the actor with its state and its reminders after this command. The next command finds a new actor.
    /// </summary>
    public void Delete() => _actions.Add(new DeleteActor());
}
