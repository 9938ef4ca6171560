package dev.muster.gitsource;

import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.archive.DirectoryArchive;
import dev.muster.gitsource.git.Checkout;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of all of a source's repositories, which become one change.
 *
 * @param checkouts by the repository's name. One that lacks a label's branch or tag has none.
 */
record SourceFiles(SourceSettings settings, Commit commit, Map<String, Checkout> checkouts) {
  private static final String OTHER_METADATA =
      "links to a file that another folder's .muster.yaml may mark as a secret, and has no 'secret' setting of its own";

  /**
   * Combines the repositories' commits into one, which is named after the last change.
   *
   * @param latest the commit that the source has last accepted
   */
  static SourceFiles of(
      SourceSettings settings, Map<String, Checkout> checkouts, @Nullable Commit latest) {
    SortedMap<String, Commit> parts = new TreeMap<>();
    checkouts.forEach((name, checkout) -> parts.put(name, checkout.commit()));
    Set<String> known = parts(latest).values().stream().map(Commit::id).collect(Collectors.toSet());
    Commit last =
        Collections.max(
            parts.values(),
            Comparator.comparing((Commit part) -> !known.contains(part.id()))
                .thenComparing(part -> latest != null && part.id().equals(latest.id()))
                .thenComparingLong(Commit::timeMillis));
    if (settings.repositories().isEmpty()) {
      return new SourceFiles(settings, last, checkouts);
    }
    String contents =
        layout(settings, checkouts).text() + parts.values().stream().map(Commit::tree).toList();
    var commit =
        new Commit(
            last.id(),
            Sha256.hex(Bytes.utf8(contents).array()),
            last.author(),
            last.subject(),
            last.timeMillis(),
            sharedNames(
                parts.values().stream()
                    .map(part -> Objects.requireNonNull(part.refNames()))
                    .toList()),
            parts);
    return new SourceFiles(settings, commit, checkouts);
  }

  /** Returns the commit of each repository, by its name. */
  static Map<String, Commit> parts(@Nullable Commit commit) {
    return commit == null
        ? Map.of()
        : Objects.requireNonNullElse(commit.parts(), Map.of("", commit));
  }

  /** Returns the labels under which the followed refs of all repositories are known. */
  static List<String> sharedNames(List<List<String>> names) {
    return names.get(0).stream()
        .filter(name -> !name.equals(SourceSettings.REF_DEFAULT))
        .filter(name -> names.stream().allMatch(other -> other.contains(name)))
        .toList();
  }

  private static RepositoryLayout layout(SourceSettings settings, Map<String, Checkout> checkouts) {
    return new RepositoryLayout(
        settings.allRepositories().stream()
            .map(at ->
                new RepositoryLayout.Entry(
                    checkouts.containsKey(at.name()) ? at.prefix() : RepositoryLayout.MISSING,
                    at.patterns()))
            .toList());
  }

  /**
   * The items that mirror the files.
   *
   * @param isKept whether an item without a file stays, because its file is excluded or unreadable
   * @param unreadable why a file has no content, as in "is a submodule", by its item
   */
  record Items(Bundle bundle, Predicate<String> isKept, Map<String, String> unreadable) {}

  /** Names the files as items of a source's namespace, and reads their metadata. */
  Items items(State state, Source source) {
    var bundle = new Bundle.Builder();
    Map<String, String> unreadable = new HashMap<>();
    String owner = source.definition().owner();
    var charsets = new SourceCharsets(settings.charsetRules());
    for (SourceRepository repository : settings.allRepositories()) {
      Checkout checkout = checkouts.get(repository.name());
      if (checkout == null) {
        continue;
      }
      String prefix = settings.prefix() + repository.prefix();
      Bundle files = read(checkout).withCharsets(path -> charsets.of(repository.prefix() + path));
      Map<String, String> skipped = new LinkedHashMap<>(checkout.unreadable());
      // The readers of a label need only the permissions that they have in its owner.
      Predicate<String> isOwnersSecret =
          path -> !owner.isEmpty() && wasSecret(state, owner, prefix + path);
      Predicate<String> isSecret =
          path ->
              Stream.ofNullable(files.items().get(path))
                      .anyMatch(file -> file.metadata().isSecret())
                  || wasSecret(state, source.namespace(), prefix + path)
                  || isOwnersSecret.test(path);
      for (Bundle.Item file : files.items().values()) {
        String path = file.name();
        Checkout.Link link = checkout.links().get(path);
        if (link != null && link.hasOtherMetadata() && file.change().secret() == null) {
          skipped.put(path, OTHER_METADATA);
        } else if (repository.name().isEmpty() && isReserved(path)) {
          bundle.reject(path, "The source's other repositories need this name. Exclude the file.");
        } else if (checkout.files().containsKey(path)) {
          boolean inheritsSecrecy =
              isOwnersSecret.test(path)
                  || (link != null && link.target() != null && isSecret.test(link.target()));
          var named =
              new Bundle.Item(prefix + path, file.content(), file.change(), file.isTypeInferred());
          bundle.add(prefix + path, inheritsSecrecy ? named.asSecret() : named);
        }
      }
      skipped.forEach((path, reason) -> {
        unreadable.put(prefix + path, reason);
        bundle.warn(
            "'%s' is skipped, and its items stay as they are: it %s."
                .formatted(prefix + path, reason));
      });
      files.warnings().forEach(bundle::warn);
      files.problems().forEach(at -> bundle.reject(repository.prefix() + at.file(), at.message()));
      if (!settings.repositories().isEmpty()
          && files.items().keySet().stream().noneMatch(checkout.files()::containsKey)) {
        bundle.reject(repository.prefix() + ".", "The repository's commit has no files.");
      }
    }
    if (!settings.repositories().isEmpty()) {
      String name = RepositoryLayout.ITEM;
      bundle.add(name, name, "text/plain", Bytes.utf8(layout(settings, checkouts).text()).array());
    }
    return new Items(
        bundle.build(""),
        settings.excludedItems().or(item -> isAtOrBelow(item, unreadable.keySet())),
        unreadable);
  }

  /** Returns the item that each symbolic link leads to, by the link's item. */
  Map<String, String> linkTargets() {
    Map<String, String> targets = new TreeMap<>();
    for (var checkout : checkouts.entrySet()) {
      String prefix = settings.prefix() + RepositoryLayout.prefix(checkout.getKey());
      for (var link : checkout.getValue().links().entrySet()) {
        String target = link.getValue().target();
        if (target != null) {
          targets.put(prefix + link.getKey(), prefix + target);
        }
      }
    }
    return targets;
  }

  /** Reads a checkout with empty files in place of the skipped ones, which metadata may name. */
  private static Bundle read(Checkout checkout) {
    Map<String, byte[]> files = new LinkedHashMap<>(checkout.files());
    List<String> unreadableMetadata = new ArrayList<>();
    for (Set<String> skipped : List.of(checkout.excluded(), checkout.unreadable().keySet())) {
      for (String path : skipped) {
        if (DirectoryArchive.isMetadataFile(path)) {
          unreadableMetadata.add(path);
        } else {
          files.put(path, new byte[0]);
        }
      }
    }
    return DirectoryArchive.read(files, unreadableMetadata);
  }

  private boolean isReserved(String path) {
    return settings.repositories().stream()
        .anyMatch(
            other -> path.equals(RepositoryLayout.ITEM) || (path + "/").startsWith(other.prefix()));
  }

  private static boolean wasSecret(State state, String namespace, String item) {
    try {
      Node current = Configs.find(state, namespace, item); // A shared label has no history.
      return Releases.wasSecret(state, namespace, item)
          || (current != null && Content.of(current).isEncrypted());
    } catch (IllegalArgumentException invalidName) {
      return false;
    }
  }

  private static boolean isAtOrBelow(String item, Set<String> paths) {
    return IntStream.iterate(item.length(), end -> end > 0, end -> item.lastIndexOf('/', end - 1))
        .anyMatch(end -> paths.contains(item.substring(0, end)));
  }
}
