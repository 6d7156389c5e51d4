using System.Text;
using Akka.Configuration;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Programs.Tests.Hosting;

/// <summary>A file in <c>hocon/</c> means what it says, or is refused with its line. No part of it is skipped.</summary>
public sealed class HoconFileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("raft { a = 7 }")]
    [InlineData("{ \"raft\": { \"a\": 7, }, }")]
    [InlineData("raft\n{\n  a : 7 // }\n}")]
    [InlineData("# comment\rraft.a = 7\r")]
    [InlineData("raft.a = 1\r\n\uFEFFraft.a = 7")]
    [InlineData("raft.a = 1\nraft.a = ${?SEVEN}")]
    [InlineData("raft.a = ${SEVEN}")]
    [InlineData("raft.a = 7\nraft.a = ${?UNSET}")]
    [InlineData("raft.a = 7${?UNSET}")]
    [InlineData("raft.a = ${?raft.b}\nraft.b = 7")]
    [InlineData("raft.a = 1\nraft { include \"extra.conf\" }")]
    [InlineData("raft { include required(file(\"extra\")) }")]
    public void Ordinary_HOCON_is_read(string text) => Assert.Equal(7, Read(text).GetInt("raft.a"));

    [Fact]
    public void A_key_after_an_include_overrides_it() =>
        Assert.Equal(1, Read("include \"extra.conf\"\na = 1").GetInt("a"));

    [Fact]
    public void A_variable_stays_text() => Assert.Equal("x\"\n} b = \\", Read("a = ${ODD}").GetString("a"));

    [Theory]
    [InlineData("raft { a = 1 }\n}\nraft.a = 7", "line 2: this } closes nothing")]
    [InlineData("akka {\n  b = 1\nraft.a = 7\n", "the { of line 1 is not closed")]
    [InlineData("raft { a = [1, 2 }", "the [ of line 1 is not closed")]
    [InlineData("raft.a 7\nraft.b = 1", "line 1: 'raft.a 7' has no value")]
    [InlineData("raft.a += 7", "line 1: 'raft.a' has no value")]
    [InlineData("raft.a =\nraft.b = 1", "line 2: a value is missing before this =")]
    [InlineData("raft.a = \"7\nraft.b = \"1\"", "line 1: a text in quotes does not end")]
    [InlineData("\nraft.a = host:4053", "line 2: a value is missing before this :, or the text around it needs double quotes")]
    [InlineData("raft.a = 1\nr\0a\0f\0t\0", "line 2: this line is UTF-16")]
    [InlineData("raft.a = ${UNSET}", "line 1: ${UNSET} is neither a key")]
    [InlineData("a = ${b}\nb = ${a}", "depends on itself")]
    [InlineData("include \"none.conf\"", "none.conf does not exist")]
    [InlineData("include \"node.conf\"", "or one by itself")]
    [InlineData("include url(\"http://localhost/x\")", "only a file can be included")]
    public void Anything_else_is_refused_with_its_place(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<BadVariableException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Latin_1_is_refused_except_in_comments()
    {
        Assert.Equal(7, Read("a = 7 # gr\u00f6\u00dfer", Encoding.Latin1).GetInt("a"));
        Assert.Throws<BadVariableException>(() => Read("a = \"gr\u00f6\u00dfer\"", Encoding.Latin1));
    }

    [Theory]
    [InlineData("common.conf", "")]
    [InlineData("persistence-sqlite.conf", "# comment\n")]
    [InlineData("persistence-postgres.conf", "{}")]
    public void A_file_without_the_settings_that_a_process_needs_is_refused(string file, string text)
    {
        File.WriteAllText(_folder.File(file), text);

        var refusal = Assert.Throws<StartupException>(() => Hocon.Load(_folder.File(file)));

        Assert.Contains($"{file} has no settings", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Raft.Programs.Remoting.TcpTransport, Raft.Programs")]
    [InlineData("Raft.Lighthouse.Hosting.ConsoleLogger, raft-lighthouse")]
    public void A_file_that_names_a_missing_class_of_the_program_is_refused(string name)
    {
        File.WriteAllText(_folder.File("node.conf"), $"# \"Raft.In.Comment, raft\"\nakka.some-class = \"{name}\"");

        var refusal = Assert.Throws<StartupException>(() => Hocon.Load(_folder.File("node.conf")));

        Assert.Contains($"'{name}', which does not exist. Move your edits", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node.conf", "")]
    [InlineData("gateway.conf", "# comment\n")]
    [InlineData("lighthouse.conf", "{}")]
    public void The_file_of_a_kind_of_process_may_be_empty(string file, string text)
    {
        File.WriteAllText(_folder.File(file), text);

        Assert.Equal("cluster", Hocon.Load(_folder.File(file), "common.conf").GetString("akka.actor.provider"));
    }

    [Fact]
    public void A_file_may_be_empty_if_an_earlier_one_has_its_settings()
    {
        File.WriteAllText(_folder.File("node.conf"), "akka.actor.provider = cluster");
        File.WriteAllText(_folder.File("common.conf"), "# moved\n");

        Assert.True(Hocon.Load(_folder.File("node.conf"), _folder.File("common.conf")).HasPath("akka.actor.provider"));
    }

    [Fact]
    public void The_files_of_the_repository_mean_what_they_mean_to_Akka() => Assert.All(
        Directory.GetFiles(Repository.PathOf("hocon"))
            .Append(Repository.PathOf("src/Raft.Actors/Core/Configuration/reference.conf")),
        file => Assert.Equal(
            ConfigurationFactory.ParseString(File.ReadAllText(file)).ToString(), Read(File.ReadAllText(file)).ToString()));

    [Fact]
    public void A_key_outside_the_sections_is_named_unless_something_uses_it()
    {
        var config = Read("max-sessions = 7\nsize = 1\nraft.a = ${size}\npool { type = Dispatcher }");

        Assert.Contains("'max-sessions'", Assert.Single(Hocon.Strays(Read("akka.b = 1").WithFallback(config))));
    }

    private Config Read(string text, Encoding? encoding = null)
    {
        File.WriteAllText(_folder.File("extra.conf"), "a = 7");
        File.WriteAllText(_folder.File("node.conf"), text, encoding ?? Encoding.UTF8);
        var variables = new Variables(name => name switch { "SEVEN" => "7", "ODD" => "x\"\n} b = \\", _ => null });
        return Hocon.Parse("node.conf", HoconFile.Read(_folder.File("node.conf"), variables));
    }
}
