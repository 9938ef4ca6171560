package dev.muster.gitsource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.JsonRecords;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.upgrade.BacklogMigrations;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A source reads a file that is not UTF-8 only in the charset that its settings name. */
class SourceCharsetsTest extends LabelFixture {
  private static final Charset GBK = Charset.forName("GBK");
  private static final String FILE = "cart.properties";
  private static final String LATIN_1 = "*.properties ISO-8859-1";

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommitWaitsForItsCharset(boolean isNewFile) throws IOException {
    follow(isNewFile ? "other.properties" : FILE, "city=Bonn");
    save(FILE, "city=上海", GBK);
    push();
    assertEquals(Phase.FAILED, progress().phase());
    String problem = progress().status().failure().message();
    assertTrue(problem.contains("'charset'"), problem);

    followIn(LATIN_1, "/cart.* GBK");
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals("city=上海", text(NS, FILE));
    assertIdle();
  }

  @Test
  void aCorrectedRuleRereadsItsFilesAndKeepsEditsByHand() throws IOException {
    save(FILE, "city=上海", GBK);
    save("till.properties", "city=上海", GBK);
    save("deep/in/notes.txt", "上海", GBK);
    repository.commit("Files");
    followIn(LATIN_1);
    assertNull(text(NS, "deep/in/notes.txt"));
    edit("till.properties", "city=Köln");

    followIn("* GBK");
    assertEquals("city=上海", text(NS, FILE));
    assertEquals("上海", text(NS, "deep/in/notes.txt"));
    assertEquals("city=Köln", text(NS, "till.properties"));
  }

  @Test
  void aFileMayBeConvertedAndTheRulesStayIfOmitted() throws IOException {
    followIn(LATIN_1);
    followWith(Map.of());
    for (Charset charset : List.of(ISO_8859_1, UTF_8, ISO_8859_1)) {
      save(FILE, "city=Köln", charset);
      push();
      assertEquals("city=Köln", text(NS, FILE));
    }
  }

  @Test
  void newBytesDoNotInheritTheCharset() throws IOException {
    save(FILE, "city=Köln", ISO_8859_1);
    repository.commit("Files");
    followIn(LATIN_1);
    followIn();
    save(FILE, "city=上海", GBK);
    push();
    assertEquals(Phase.FAILED, progress().phase());
    assertEquals("city=Köln", text(NS, FILE));
  }

  @Test
  void aByteOrderMarkNeedsNoRule() throws IOException {
    followIn(LATIN_1);
    save(FILE, "\uFEFFcity=上海", UTF_16LE);
    push();
    assertEquals("city=上海", text(NS, FILE));
    assertEquals(Map.of(), progress().drift(store.local()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"GBK", "*.properties nope", "!a.properties GBK", "#a GBK", ""})
  void refusesAMalformedRule(String rule) {
    var settings = settings(Map.of("charset", List.of(rule)));
    assertEquals(
        "charset", assertThrows(MusterException.class, settings::validate).member("field"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b.properties", "[x]/*?.properties", "#!a\\b.properties", "a ", "@r/ü"})
  void aFilesOwnRuleMatchesOnlyIt(String path) {
    var charsets = new SourceCharsets(List.of(SourceCharsets.rule(path, GBK)));
    assertEquals(Optional.of(GBK), charsets.of(path));
    assertEquals(Optional.empty(), charsets.of("sub/" + path));
    assertEquals(Optional.empty(), charsets.of("x/ab.properties"));
  }

  @Test
  void theMigrationListsTheFilesOfTheSourceAndItsLabels() throws IOException {
    save(FILE, "city=Köln", ISO_8859_1);
    save("till.properties", "city=Köln", ISO_8859_1);
    repository.commit("Files", "utf.properties", "city=Köln");
    repository.git("checkout", "-q", "-b", "next");
    save("next.properties", "city=Zürich", ISO_8859_1);
    repository.commit("Branch");
    repository.git("checkout", "-q", "main");
    followWith(Map.of("charset", List.of(LATIN_1), "labels", List.of("next"), "into", "git"));
    sync();
    edit("git/till.properties", "city=Bonn");
    storeSourcesAsIn090();

    assertEquals(2, BacklogMigrations.run(store));
    assertEquals(
        List.of(
            "/cart.properties ISO-8859-1",
            "/next.properties ISO-8859-1",
            "/till.properties ISO-8859-1"),
        progress().source().settings().charset());
    save(FILE, "city=Düren", ISO_8859_1);
    push();
    sync();
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(Phase.SYNCED, progress("next").phase());
    assertEquals("city=Düren", text(NS, "git/" + FILE));
    assertEquals("city=Bonn", text(NS, "git/till.properties"));
    assertEquals("city=Zürich", text(namespace("next"), "git/next.properties"));
    assertIdle();

    save("new.properties", "city=上海", GBK);
    push();
    assertNull(text(NS, "git/new.properties"));
  }

  @Test
  void theMigrationListsAFileInReviewAndSummarizesMany() throws IOException {
    followIn(LATIN_1);
    setRule(1);
    for (int i = 0; i <= SourceSettings.PATTERNS_MAX; i++) {
      save("app" + i + ".properties", "city=Köln", ISO_8859_1);
    }
    push();
    Long request = progress().status().proposal().request();
    storeSourcesAsIn090();

    assertEquals(1, BacklogMigrations.run(store));
    assertEquals(List.of(LATIN_1), progress().source().settings().charset());
    poll();
    assertEquals(Phase.IN_REVIEW, progress().phase());
    assertEquals(request, progress().status().proposal().request());
  }

  /** Release 0.9.0 stored the same items, and the same definition without {@code charset}. */
  private void storeSourcesAsIn090() {
    for (Source source : Source.list(store.local())) {
      String json = JsonRecords.encode(source.definition()).utf8();
      String earlier = json.replaceFirst(",\"charset\":\\[[^]]*]", "");
      write(new Change.SetData(source.path(), Bytes.utf8(earlier)));
    }
  }

  private void followIn(String... rules) {
    followWith(Map.of("charset", List.of(rules)));
  }

  private void save(String name, String text, Charset charset) throws IOException {
    var file = repository.directory().resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text, charset);
  }

  private String text(String namespace, String item) {
    var node = Configs.find(store.local(), namespace, item);
    return node == null ? null : Content.of(node).text();
  }
}
