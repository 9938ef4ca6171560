package dev.muster.cli.sync;

import static dev.muster.cli.CliFixture.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.format.Property;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a template sees of instances and values. */
class TemplatesTest {
  @TempDir Path directory;

  private final List<JsonNode> listed = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, List<String>> hosts =
      new HashMap<>(Map.of("10.0.0.1", List.of("10.0.0.1"), "::1", List.of("::1")));
  private final Map<String, String> values = new HashMap<>(Map.of("gzip", "false", "zone", "west"));
  private final TemplateInstances instances =
      new TemplateInstances(name -> hosts.getOrDefault(name, List.of()), warnings::add);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x; evil",
        "x\nevil",
        "x\revil",
        "x evil",
        "x\tevil",
        "evil}",
        "{evil}",
        "#evil",
        "$evil",
        "evil\"",
        "evil'",
        "evil\\",
        "%[evil]",
        "x, evil",
        "evil\u2028"
      })
  void noExpressionShowsTextThatIsNotAWord(String text) throws IOException {
    ObjectNode instance = add("a").put("version", text).put("zone", text).put("region", text);
    instance.putArray("tags").add(text).add("v2");
    instance.putObject("metadata").put("team", text).put(text, "x").put("path", "/api/v1");

    assertEquals(
        "unknown none /api/v1 [v2];",
        each("{it.version} {it.metadata('team', 'none')} {it.metadata('path', '/')} {it.tags}"));
    assertContains("metadata 'team'", warnings.toString());
    String everything = each("{it}{it.get('metadata')}{#for field in it}{field.value}{/for}");
    assertFalse(everything.contains("evil"), everything);
  }

  @Test
  void onlyMetadataCanHaveCommas() throws IOException {
    ObjectNode instance = add("a");
    instance.putObject("metadata").put("hosts", "a.test,b.test").put("unread", "a b");
    assertEquals("a.test,b.test x;", each("{it.metadata('hosts', 'x')} {it.metadata('no', 'x')}"));
    assertEquals(List.of(), warnings);

    instance.put("version", "x,evil").put("zone", "x,evil").put("region", "x,evil");
    instance.putArray("tags").add("x,evil");
    assertFalse(each("{it}").contains("evil"));
  }

  @Test
  void aListCanBeIterated() throws IOException {
    for (int i = 0; i < 11; i++) {
      values.put("blocked[" + i + "]", "/" + i);
    }
    values.putAll(Map.of("routes[0].path", "/a", "routes[0].to.hosts[0]", "x", "none", "[]"));
    assertEquals(
        "/0/1/2/3/4/5/6/7/8/9/10 /a x empty",
        render(
            """
            {#for path in config('blocked')}{path}{/for} \
            {#each config('routes')}{it.path} {it.to.hosts.first}{/each} \
            {#each config('none')}{it}{#else}empty{/each}\
            """));
  }

  @Test
  void theGenerationChangesWithTheFilesAndTheSalt() throws IOException {
    String template = "{config('zone')} {generation(8079)}";
    Templates.Rendered first = render(template, "salt");
    assertEquals("west " + first.generation().word(), new String(first.files().get("f"), UTF_8));
    assertEquals(Set.of(8079), first.generation().ports());
    assertEquals(first.generation(), render(template, "salt").generation());
    assertNotEquals(first.generation(), render(template, "other").generation());
    values.put("zone", "east");
    assertNotEquals(first.generation(), render(template, "salt").generation());
  }

  @Test
  void randomTextComesOutAsWrittenOrIsRefused() throws IOException {
    // These pieces form no comment, unparsed block or escape, which are meant to change the text.
    String[] pieces = {
      "{", "{", "{", "}", "}", "}", "\\", "\\{4", "4", "2,3", "1.5", "4L", "-1", "x", "é", "_",
      "true", "null", "this", "size", "#", "#set $a", "#if", "/", "@a b", "a{!", "!}", "a{|", "|}",
      "$", ";", "'", "\"", " ", "\n", ":", ".", "%[", "]"
    };
    var random = new Random(Long.getLong("muster.seed", 1));
    int accepted = 0;
    for (int round = 0; round < 1_500; round++) {
      var text = new StringBuilder();
      random.ints(1 + random.nextInt(7), 0, pieces.length).forEach(i -> text.append(pieces[i]));
      if (Pattern.compile("\\\\\\{\\p{IsAlphabetic}").matcher(text).find()) {
        continue;
      }
      try {
        assertEquals(text.toString(), render(text.toString()));
        accepted++;
      } catch (CliException refused) {
        assertContains("f.qute", refused.getMessage());
      }
    }
    assertTrue(accepted > 750, "accepted only " + accepted);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "location ~ \"^/orders/[0-9]{4}$\" {\n  rewrite \"^/(\\w{2,3})/(\\d{1,})\" /$1\\.html;\n}\n",
        "log_format json escape=json '{\"time\":\"$time_iso8601\",\"up\":{\"a\":1}}';\nevents {}",
        "http-request deny if { path_reg ^/[a-f0-9]{32}$ } !{ src 10.0.0.0/8 }\n",
        "log-format %{+Q}o\\ %ci\\ %[capture.req.hdr(0)] \\\n",
        "# {{ range service \"cart\" }}{{.Address}}{{end}} {@a b} {"
      })
  void aProxysSyntaxComesOutAsWritten(String text) throws IOException {
    assertEquals(text, render(text));
    assertEquals("west " + text, render("{#if true}{config('zone')} {/if}" + text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "location ~ ^/\\{id\\}$ {",
        "if ($args ~ \"({|%7b).*(%7d|})\") {",
        "location / {#set $a 1;\n}",
        "location / {return 404;}",
        "return 200 ${host}x;",
        "add_header Size {size};",
        "add_header Flag {true};"
      })
  void ambiguousTextIsRefusedUnlessItIsMarked(String text) throws IOException {
    assertContains("{| and |}", assertThrows(CliException.class, () -> render(text)).getMessage());
    if (!text.contains("|}")) {
      assertEquals(text, render("{|" + text + "|}"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/etc/nginx/nginx.conf",
        "/etc/nginx/sites-available/default",
        "/etc/nginx/mime.types",
        "/etc/haproxy/haproxy.cfg"
      })
  void aPackagesConfigurationComesOutAsWritten(Path file) throws IOException {
    assumeTrue(Files.isReadable(file));
    assertEquals(Files.readString(file), render(Files.readString(file)));
  }

  @Test
  void metadataHasTheTypeOfItsDefault() throws IOException {
    add("a").putObject("metadata").put("max", "7").put("spare", "false");
    add("b").putObject("metadata").put("max", "many").put("spare", "true");
    add("c").putObject("metadata").put("max", "").put("spare", "x".repeat(5_000));
    add("d");
    assertEquals(
        "7;100 backup;100;100;",
        each("{it.metadata('max', 100)}{#if it.metadata('spare', false)} backup{/if}"));
  }

  @Test
  void idsAreDistinctServerNames() throws IOException {
    List.of("a#1", "a$1", "a_1", "a_1_2", "host:cart:80").forEach(this::add);
    assertEquals("a_1;a_1_2;a_1_3;a_1_2_2;host:cart:80;", each("{it.id}"));
  }

  @Test
  void weightsFitHaproxyAndKeepTheirRatio() throws IOException {
    add("a").put("weight", 200);
    add("b").put("weight", 1);
    assertEquals("200;1;", each("{it.weight256}"));
    add("c").put("weight", 1_000);
    assertEquals("51;1;256;", each("{it.weight256}"));
  }

  @Test
  void anInstanceThatAProxyWouldRefuseIsLeftOut() throws IOException {
    add("v6").put("address", "::1");
    add("worker").put("port", 0);
    add("typo").put("address", "unknown.invalid");
    assertEquals("[::1]:80;", each("{it.endpoint}"));
    assertEquals(2, warnings.size(), warnings::toString);
  }

  @Test
  void aHostKeepsItsAddressThroughRoundRobinAndAnOutageOfDns() throws IOException {
    add("a").put("address", "web");
    for (var answer :
        List.of(
            List.of("10.0.0.2", "10.0.0.3"), List.of("10.0.0.3", "10.0.0.2"), List.<String>of())) {
      hosts.put("web", answer);
      assertEquals("web 10.0.0.2:80;", each("{it.address} {it.endpoint}"));
    }
    hosts.put("web", List.of("10.0.0.4"));
    assertEquals("10.0.0.4:80;", each("{it.endpoint}"));
  }

  @Test
  void valuesHaveDefaultsAndFalseIsFalse() throws IOException {
    assertEquals(
        "false 8", render("{config('gzip')} {config('pool', 8)}{#if config('gzip')}!{/if}"));
  }

  @Test
  void aTemplateFromNotepadGivesTheSameFile() throws IOException {
    assertEquals("a {\nb ${c}\n", render("\uFEFFa {\r\n{#if true}\r\nb $\\{c}\r\n{/if}\r\n"));
  }

  @ParameterizedTest
  @CsvSource({"proxies.md, ' max_conns=100'", "migrate-consul.md, ''"})
  void theManualsTemplateRenders(String page, String options) throws IOException {
    var block =
        Pattern.compile("(?s)```text\n(upstream cart \\{\n  \\{#for .*?)```")
            .matcher(Files.readString(Path.of("docs/guides", page)));
    assertTrue(block.find());
    assertContains("{\n  server 127.0.0.1:1 down;\n", render(block.group(1)));
    add("a");
    assertContains("{\n  server 10.0.0.1:80 weight=1" + options + ";\n", render(block.group(1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{servce('cart')}|servce",
        "{#if it}x{/if}|it",
        "{#for it in service('cart')}|unterminated",
        "{service('cart', 'tag')}|each filter",
        "{service('cart', 'tags', 'v2')}|not a filter",
        "{service('cart', 'zone', 'a', 'zone', 'b')}|only once",
        "{generation('web')}|a port",
        "{config(pool)}|pool",
        "{#for it in service('cart')}{it.metadata.team}{/for}|a default",
        "{#for it in service('cart')}{#if it.wieght > 1}x{/if}{/for}|wieght"
      })
  void aMistakeIsAnErrorThatNamesTheTemplate(String template, String cause) {
    add("a");
    String message = assertThrows(CliException.class, () -> render(template)).getMessage();
    assertContains(cause, message);
    assertContains("f.qute", message);
  }

  private ObjectNode add(String id) {
    ObjectNode instance =
        ApiClient.JSON.createObjectNode().put("id", id).put("address", "10.0.0.1").put("port", 80);
    listed.add(instance);
    return instance;
  }

  private String each(String body) throws IOException {
    return render("{#for it in service('cart')}" + body + ";{/for}");
  }

  private String render(String template) throws IOException {
    return new String(render(template, "").files().get("f"), UTF_8);
  }

  private Templates.Rendered render(String template, String salt) throws IOException {
    var templates =
        new Templates(List.of(Files.writeString(directory.resolve("f.qute"), template)));
    Templates.Rendered rendered =
        templates.render(
            new Templates.Data() {
              @Override
              public List<Map<String, Object>> instances(InstanceLists.Query query) {
                return instances.of(query, listed);
              }

              @Override
              public Property property(String key) {
                String value = values.get(key);
                var kind =
                    "[]".equals(value)
                        ? Property.ValueKind.EMPTY_SEQUENCE
                        : Property.ValueKind.STRING;
                return value == null ? null : new Property(key, value, kind, 0, 0);
              }

              @Override
              public Set<String> keys() {
                return values.keySet();
              }
            },
            salt);
    instances.forgetUnused();
    return rendered;
  }
}
