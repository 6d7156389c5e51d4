using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Groups;
using Raft.Actors.Remote.Signing;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>Maps the routes for operators with what is the program's: its variables and its roles.</summary>
internal static class ProgramRoutes
{
    public static void Map(IEndpointRouteBuilder routes, IRaftGroup group, ApiOptions options)
    {
        var choice = new GroupChoice(() => group);
        var keys = options.Credentials is { } credentials ? new CertificateKeys(credentials) : null;
        new OperatorRoutes(choice, VariableNames.All).Map(routes);
        new ReceiptRoutes(choice, _ => keys, "RAFT_SIGN_LOG")
        {
            Authorize = TokenGuard.AuthorizeReceipt,
            Rule = "An entry that writes no key needs the role `admin`.",
        }.Map(routes);
    }
}
