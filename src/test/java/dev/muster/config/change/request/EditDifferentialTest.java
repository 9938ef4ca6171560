package dev.muster.config.change.request;

import static dev.muster.config.change.request.SampleFile.pick;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.request.RealLoaders.Lookup;
import dev.muster.config.change.request.SampleFile.Section;
import dev.muster.config.change.request.SampleFile.Slot;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.edit.KeyCopy;
import dev.muster.format.edit.SelectedKey;
import dev.muster.format.edit.ValueEdit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Edits and promotes values of random files, and reads the results with the {@link RealLoaders}.
 * The key must have its new value in its document, and all other values and bytes must stay.
 */
@Tag("gate")
class EditDifferentialTest {
  private static final int SEEDS = Integer.getInteger("muster.differential.seeds", 300);

  private static final List<String> VALUES =
      List.of(
          "16",
          "-2.5",
          "true",
          "null",
          "off",
          "010",
          "1_000",
          "12:30",
          "2024-01-31",
          "",
          " padded ",
          "a: b",
          "#1",
          "x # y",
          "=",
          "*a",
          "it's",
          "\"q\"",
          "${a:b}",
          "a,b",
          "[a]",
          "C:\\new\\",
          "one\ntwo\n",
          "---",
          "Köln",
          "Grüße",
          "上海",
          "🙂",
          "plain");

  /** Stands for the value of a loader that has not read it in the source. */
  private static final String UNKNOWN = "(unknown)";

  /** A key in a document, and its new value for each loader. */
  private record Change(String document, String key, Function<String, String> value) {}

  @Test
  void anEditChangesOnlyItsValue() {
    assertAccepted(
        85,
        random -> {
          SampleFile file = SampleFile.random(random, format(random));
          return edit(file, randomEdit(random, file));
        });
  }

  @Test
  void anEditFindsItsDocumentAfterAColleaguesChange() {
    assertAccepted(
        70,
        random -> {
          SampleFile seen = SampleFile.random(random, format(random));
          return edit(changedByColleague(random, seen), randomEdit(random, seen));
        });
  }

  @Test
  void aRebasedEditStaysInItsDocument() {
    assertAccepted(
        75,
        random -> {
          SampleFile seen = SampleFile.random(random, format(random));
          SampleFile current = changedByColleague(random, seen);
          Change change = randomEdit(random, seen);
          Optional<Content> own = attempt(() -> apply(seen, change));
          if (own.isEmpty() || own.get().equals(seen.content())) {
            return false;
          }
          Optional<Content> merged =
              attempt(
                  () -> ItemMerge.merge(seen.item(), seen.content(), own.get(), current.content()));
          if (merged.isPresent() && !isAmbiguous(current, change)) {
            assertValues(current, change, merged.get());
          }
          return merged.isPresent();
        });
  }

  @Test
  void aPromotionChangesOnlyItsValue() {
    assertAccepted(
        62,
        random -> {
          SampleFile source = SampleFile.random(random, format(random));
          SampleFile target = SampleFile.random(random, source.format());
          Slot slot = any(random, source.render().slots());
          Map<Lookup, String> values = RealLoaders.read(source, source.content().data().array());
          String forSpring = values.get(new Lookup("Spring Boot", slot.document(), slot.key()));
          Optional<Content> result = attempt(() -> promote(source, target, slot));
          // The other loaders do not read a source with several documents.
          Change change =
              new Change(
                  slot.document(),
                  slot.key(),
                  loader ->
                      values.getOrDefault(
                          new Lookup(loader, slot.document(), slot.key()),
                          loader.equals("Spring Boot")
                              ? Objects.requireNonNull(forSpring)
                              : UNKNOWN));
          String copied = source.render().text() + forSpring;
          boolean mayNeedCharset = !target.charset().newEncoder().canEncode(copied);
          return verify(target, change, result, mayNeedCharset);
        });
  }

  /** Runs a trial for each seed. It returns whether its change was accepted. */
  private static void assertAccepted(int percentMin, Predicate<Random> trial) {
    int accepted = 0;
    List<String> failures = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        accepted += trial.test(new Random(new Random(seed).nextLong())) ? 1 : 0;
      } catch (AssertionError | RuntimeException e) {
        failures.add("Seed " + seed + ": " + e);
      }
    }
    failures.sort(Comparator.comparingInt(String::length));
    assertEquals(
        0,
        failures.size(),
        () -> String.join("\n\n", failures.subList(0, Math.min(8, failures.size()))));
    assertTrue(
        accepted * 100L >= (long) percentMin * SEEDS && accepted < SEEDS,
        accepted + " of " + SEEDS + " were accepted");
  }

  private static Format format(Random random) {
    return pick(
        random, Format.YAML, Format.YAML, Format.PROPERTIES, Format.PROPERTIES, Format.JSON);
  }

  private static <T> T any(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Change randomEdit(Random random, SampleFile file) {
    Slot slot = any(random, file.render().slots());
    String key = random.nextInt(4) > 0 ? slot.key() : pick(random, "added", "db.added", "größe");
    String value = any(random, VALUES);
    return new Change(slot.document(), key, loader -> value);
  }

  /** Moves, adds, removes, renames or rewrites documents. */
  private static SampleFile changedByColleague(Random random, SampleFile file) {
    List<Section> sections = new ArrayList<>(file.sections());
    int index = random.nextInt(sections.size());
    Section chosen = sections.get(index);
    switch (file.format() == Format.JSON ? random.nextInt(2) : random.nextInt(7)) {
      case 0 -> {
        List<SampleFile.Entry> entries = new ArrayList<>(chosen.entries());
        entries.add(0, new SampleFile.Entry("first", random.nextLong()));
        sections.set(index, new Section(chosen.name(), entries));
      }
      case 1 -> sections.set(index, SampleFile.section(random, chosen.name()));
      case 2 -> Collections.shuffle(sections, random);
      case 3 -> sections.add(index, new Section("uat", chosen.entries()));
      case 4 -> sections.set(index, new Section("uat", chosen.entries()));
      case 5 -> sections.add(index, chosen);
      default -> sections.removeIf(each -> each.equals(chosen) && file.sections().size() > 1);
    }
    return file.with(sections);
  }

  private static Content apply(SampleFile file, Change change) {
    ValueEdit edit =
        new ValueEdit(change.key, change.value.apply(""), DocumentChoice.named(change.document));
    return ItemEdits.withValues(file.item(), file.content(), List.of(edit));
  }

  private static Content promote(SampleFile source, SampleFile target, Slot slot) {
    Content content = target.content();
    return content.withText(
        new KeyCopy()
            .copy(
                source.content().documents(source.item()),
                content.documents(target.item()),
                List.of(new SelectedKey(slot.key(), slot.document()))));
  }

  private static Optional<Content> attempt(Supplier<Content> change) {
    try {
      return Optional.of(change.get());
    } catch (RejectedWriteException | FormatException refused) {
      return Optional.empty();
    }
  }

  private static boolean edit(SampleFile file, Change change) {
    String text = file.render().text();
    Optional<String> written = find(file, change).map(at -> text.substring(at.start(), at.end()));
    if (count(file, change) == 1
        && written.filter(Set.of("off", "010")::contains).isPresent()
        && written.get().equals(change.value.apply(""))) {
      // The file already says this, although YAML 1.1 reads it as a boolean or an octal number.
      assertEquals(file.content(), apply(file, change));
      return true;
    }
    boolean fitsCharset =
        file.charset().newEncoder().canEncode(change.key + change.value.apply(""));
    boolean isEscaped = file.format() == Format.PROPERTIES && isAscii(text);
    return verify(file, change, attempt(() -> apply(file, change)), !fitsCharset && !isEscaped);
  }

  /** Checks a result, or that its refusal has a reason. Returns whether there is a result. */
  private static boolean verify(
      SampleFile file, Change change, Optional<Content> result, boolean mayBeRefused) {
    boolean hasNoPlace = count(file, change) != 1;
    if (result.isEmpty()) {
      boolean isShared = find(file, change).filter(Slot::isShared).isPresent();
      boolean lacksList = change.key.contains("[") && find(file, change).isEmpty();
      assertTrue(
          hasNoPlace || isShared || lacksList || mayBeRefused,
          () -> "Refused " + describe(file, change));
      return false;
    }
    assertFalse(hasNoPlace, () -> "Accepted " + describe(file, change));
    assertValues(file, change, result.get());
    assertBytes(file, change, result.get());
    return true;
  }

  private static long count(SampleFile file, Change change) {
    return file.sections().stream().filter(each -> each.name().equals(change.document)).count();
  }

  private static boolean isAmbiguous(SampleFile file, Change change) {
    return count(file, change) > 1;
  }

  private static Optional<Slot> find(SampleFile file, Change change) {
    return file.render().slots().stream()
        .filter(slot -> slot.document().equals(change.document) && slot.key().equals(change.key))
        .findFirst();
  }

  private static void assertValues(SampleFile file, Change change, Content result) {
    Map<Lookup, String> before = RealLoaders.read(file, file.content().data().array());
    Map<Lookup, String> actual = RealLoaders.read(file, result.data().array());
    Map<Lookup, String> expected = new HashMap<>(before);
    for (String loader : before.keySet().stream().map(Lookup::loader).distinct().toList()) {
      Lookup lookup = new Lookup(loader, change.document, change.key);
      String value = change.value.apply(loader);
      expected.put(lookup, value.equals(UNKNOWN) ? actual.getOrDefault(lookup, "") : value);
      if (loader.equals(RealLoaders.SMALLRYE)) {
        expected.remove(lookup, "");
      }
    }
    // Only the differences are worth reading.
    Map<Lookup, String> unexpected = new HashMap<>(actual);
    unexpected.entrySet().removeAll(expected.entrySet());
    expected.entrySet().removeAll(actual.entrySet());
    assertEquals(expected, unexpected, () -> describe(file, change) + "became\n" + result.text());
  }

  /** A new key may only insert text. The charsets are stateless, so equal text is equal bytes. */
  private static void assertBytes(SampleFile file, Change change, Content result) {
    String before = file.render().text();
    String after = new String(result.data().array(), file.charset());
    int common = 0;
    while (common < before.length()
        && after.startsWith(before.substring(common, common + 1), common)) {
      common++;
    }
    Slot slot = find(file, change).orElse(new Slot("", "", common, common, false));
    String head = before.substring(0, slot.start());
    String tail = before.substring(slot.end());
    Supplier<String> message = () -> describe(file, change) + "\nbecame\n" + after;
    assertTrue(after.startsWith(head) && after.substring(head.length()).endsWith(tail), message);
    assertEquals(file.content().type(), result.type());
    assertTrue(file.format() != Format.PROPERTIES || !isAscii(before) || isAscii(after), message);
    assertEquals(after, after.replace("\r\n", "\n").replace("\n", file.lineEnd()));
  }

  private static boolean isAscii(String text) {
    return US_ASCII.newEncoder().canEncode(text);
  }

  private static String describe(SampleFile file, Change change) {
    return "%s=%s in %s of (%s)%n%s"
        .formatted(
            change.key,
            change.value.apply("Spring Boot"),
            change.document,
            file.charset(),
            file.render().text());
  }
}
