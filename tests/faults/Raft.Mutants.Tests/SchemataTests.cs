using System.Text.RegularExpressions;
using Raft.Mutants.Catalogues;
using Raft.Mutants.Compiling;
using Xunit;

namespace Raft.Mutants.Tests;

public sealed partial class SchemataTests
{
    private const string If = "if (global::Lib.ActiveMutant.Number == 1)";

    [Theory]
    [InlineData("int M() { return a + b; }", $"int M() {{ {If} {{ return c; }} else {{ return a + b; }} }}")]
    [InlineData("int M() => a + b;", $"int M() {{ {If} {{ return c; }} else {{ return a + b; }} }}")]
    [InlineData("void M() => F(a + b);", $"void M() {{ {If} {{ F(c); }} else {{ F(a + b); }} }}")]
    [InlineData("async Task M() => F(a + b);", $"async Task M() {{ {If} {{ F(c); }} else {{ F(a + b); }} }}")]
    [InlineData("int M => a + b;", $"int M {{ get {{ {If} {{ return c; }} else {{ return a + b; }} }} }}")]
    [InlineData("int M { set => x = a + b; }", $"int M {{ set {{ {If} {{ x = c; }} else {{ x = a + b; }} }} }}")]
    public void A_body_becomes_a_choice_between_the_mutant_and_the_original(string member, string expected) =>
        Assert.Equal(Bare($"class T {{ {expected} }}"), Bare(Rewrite(member, new Edit("T.M", "a+b", "c"))));

    [Fact]
    public void White_space_comments_other_members_and_parts_of_names_do_not_matter() =>
        Assert.Contains(
            "F(aa+b,c)",
            Bare(Rewrite("int N => a + b; void M() => F(aa + b, a /* why */\n + b);", new Edit("T.M", "a + b", "c"))),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("int N => a;", "1-a: there is no member T.M with a body.")]
    [InlineData("int M => b;", "1-a: T.M has 'a' 0 times, not once.")]
    [InlineData("int M() => a; int M(int b) => a;", "1-a: T.M has 'a' 2 times, not once.")]
    public void An_edit_without_exactly_one_place_is_refused(string members, string message) =>
        Assert.Equal(message, Assert.Throws<MutantsException>(() => Rewrite(members, new Edit("T.M", "a", "c"))).Message);

    [Fact]
    public void Edits_that_overlap_are_refused() =>
        Assert.Throws<MutantsException>(() => Rewrite("int M => a + b;", new Edit("T.M", "a +", ""), new Edit("T.M", "+ b", "")));

    private static string Rewrite(string members, params Edit[] edits) => Schemata.Rewrite(
        [new SourceFile("Lib", "Any.cs", $"class T {{ {members} }}")], [new Mutant(1, "1-a") { Edits = edits }])[0].Text;

    private static string Bare(string code) => Layout().Replace(code, "");

    [GeneratedRegex(@"#line.*|\s")]
    private static partial Regex Layout();
}
