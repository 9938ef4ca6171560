package dev.muster.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.format.FormatException;
import dev.muster.format.TextEncoding;
import dev.muster.gitsource.LabelNamespaces;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceCharsets;
import dev.muster.gitsource.SourceSettings;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of a Git source that are not UTF-8 in its {@code charset} setting, so that they
 * keep syncing. Releases up to 0.9.0 read a properties file as ISO-8859-1, or in the charset that
 * its item had. They ignore the setting.
 */
final class ListSourceCharsets implements Migration {
  private static final String ALL_PROPERTIES = "*.properties ISO-8859-1";

  @Override
  public Stream<Command.Transact> pending(State state) {
    return Source.list(state).stream()
        .filter(source -> source.definition().owner().isEmpty())
        .flatMap(owner -> pendingIn(state, owner));
  }

  /** A source's labels have its settings, so these list the files of all of them. */
  private static Stream<Command.Transact> pendingIn(State state, Source owner) {
    List<Source> sources = new ArrayList<>(LabelNamespaces.find(state, owner.namespace()).values());
    sources.add(owner);
    SortedMap<String, Charset> files = new TreeMap<>();
    sources.forEach(source -> addFiles(state, source, files));
    List<String> rules = rules(owner.settings().charsetRules(), files);
    return sources.stream()
        .filter(source -> !source.settings().charsetRules().equals(rules))
        .map(source -> source.setCharsets(rules));
  }

  /** Adds a rule for each file that has none. If they are too many, one covers ISO-8859-1. */
  private static List<String> rules(List<String> stored, Map<String, Charset> files) {
    var listed = new SourceCharsets(stored);
    SortedMap<String, Charset> missing = new TreeMap<>(files);
    missing.keySet().removeIf(path -> listed.of(path).isPresent());
    List<String> rules = new ArrayList<>(stored);
    if (stored.size() + missing.size() > SourceSettings.PATTERNS_MAX
        && missing
            .entrySet()
            .removeIf(
                at -> at.getKey().endsWith(".properties") && at.getValue().equals(ISO_8859_1))) {
      rules.add(0, ALL_PROPERTIES);
    }
    missing.forEach((path, charset) -> rules.add(SourceCharsets.rule(path, charset)));
    return rules;
  }

  /**
   * Adds the files by path. An item may have been edited by hand since its last commit, and a newer
   * commit may be in a canary or wait for a review.
   */
  private static void addFiles(State state, Source source, Map<String, Charset> files) {
    String namespace = source.namespace();
    String prefix = source.settings().prefix();
    BiConsumer<String, @Nullable Content> add =
        (item, content) -> {
          Charset charset = content == null ? UTF_8 : declaredCharset(item, content);
          if (item.startsWith(prefix) && !charset.equals(UTF_8)) {
            files.put(item.substring(prefix.length()), charset);
          }
        };
    State view = Configs.withItems(state, namespace);
    for (var item : ConfigPages.page(view, namespace, prefix, "", Integer.MAX_VALUE).items()) {
      add.accept(item.name(), Content.of(item.node()));
      Releases.newestFirst(state, namespace, item.name())
          .filter(release -> release.kind() == Origin.Kind.GIT)
          .findFirst()
          .ifPresent(release -> add.accept(item.name(), release.itemContent()));
    }
    ChangeRollout.list(state, namespace).stream()
        .flatMap(rollout -> rollout.items().stream())
        .forEach(canary -> add.accept(canary.item(), Content.of(canary.content())));
    state.tree().children(ChangeRequest.path(namespace)).entrySet().stream()
        .flatMap(child -> ChangeRequest.read(child.getKey(), child.getValue()).items().stream())
        .forEach(item -> add.accept(item.name(), item.content()));
  }

  /** Returns UTF-8 for content that needs no rule, such as UTF-16 with its byte order mark. */
  private static Charset declaredCharset(String item, Content content) {
    String name = content.declaredCharset();
    try {
      return name == null
              || !content.format(item).isText()
              || name.regionMatches(true, 0, "UTF", 0, 3)
          ? UTF_8
          : TextEncoding.forName(name);
    } catch (FormatException unsupported) {
      return UTF_8;
    }
  }
}
