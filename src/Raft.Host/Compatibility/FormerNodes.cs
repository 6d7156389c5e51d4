using System.Net;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;
using Raft.Actors.AspNetCore.Answers;

namespace Raft.Host.Compatibility;

/// <summary>Lets the command line understand a node of release 0.1, which it meets during a rolling upgrade.</summary>
internal static class FormerNodes
{
    /// <summary>Fills in the fields that such a node does not send.</summary>
    public static void Complete(JsonTypeInfo type)
    {
        if (type.Type == typeof(MemberViewAnswer))
            Fill<MemberViewAnswer>(type, "membership", node => node.Member ? MembershipName.Voter : MembershipName.None);
        if (type.Type == typeof(MemberAnswer)) Fill<MemberAnswer>(type, "phase", _ => "stable");
        if (type.Type != typeof(StatusAnswer)) return;
        Fill<StatusAnswer>(type, "learners", _ => Array.Empty<LearnerAnswer>());
        Fill<StatusAnswer>(type, "followers", _ => Array.Empty<FollowerAnswer>());
    }

    /// <summary>Returns whether such a node lacks the route. Later releases send <c>nosniff</c> with every response.</summary>
    public static bool LacksRoute(HttpResponseMessage answer, ProblemDetails problem) =>
        !answer.Headers.Contains(HeaderNames.XContentTypeOptions) && answer.StatusCode switch
        {
            HttpStatusCode.NotFound => problem.Detail?.StartsWith("There is nothing at ", StringComparison.Ordinal) == true,
            HttpStatusCode.MethodNotAllowed => problem.Detail?.Contains(" does not take ", StringComparison.Ordinal) == true,
            _ => false,
        };

    private static void Fill<T>(JsonTypeInfo type, string field, Func<T, object> value)
    {
        var property = type.Properties.Single(p => p.Name == field);
        type.OnDeserialized += answer =>
        {
            if (property.Get!(answer) is null) property.Set!(answer, value((T)answer));
        };
    }
}
