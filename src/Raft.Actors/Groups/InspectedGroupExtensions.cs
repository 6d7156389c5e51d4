using Akka.Actor;

namespace Raft.Actors.Groups;

/// <summary>The members of <see cref="IInspectedGroup"/> on any group.</summary>
internal static class InspectedGroupExtensions
{
    extension(IRaftGroup group)
    {
        /// <inheritdoc cref="IInspectedGroup.Inspection"/>
        /// <exception cref="NotSupportedException">The group is an application's own class.</exception>
        public GroupInspection Inspection => group is IInspectedGroup inspected
            ? inspected.Inspection
            : throw new NotSupportedException(
                $"{group.GetType().Name} is no group of this library, so the call can't reach its nodes. "
                + "Use a RaftGroup or a RaftGateway.");

        /// <inheritdoc cref="IInspectedGroup.Scope"/>
        public Address? Scope => (group as IInspectedGroup)?.Scope;
    }
}
