using Microsoft.Extensions.DependencyInjection;

namespace Raft.Actors.Hosting;

/// <summary><c>AddRaftGroups</c> finds this class by its name, because Raft.Actors can't reference this assembly.</summary>
internal static class FormerServices
{
    public static void Add(IServiceCollection services) => services
        .AddOfGroup((groups, name) => groups.Group(name))
        .AddOfGroup<IRaftGroup>((groups, name) => groups.Group(name));
}
