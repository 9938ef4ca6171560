package dev.muster.cluster.robustness;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks that each configuration that a client has seen is that of one commit. Every version of a
 * file holds a unique marker, so the markers in a response identify the files it was built from.
 * Thread-safe.
 */
final class CommitChecker {
  private static final Pattern MARKER = Pattern.compile("from_([a-z-]+)_\\d+");

  private final List<String> commits = new CopyOnWriteArrayList<>();
  private final Set<Seen> seen = ConcurrentHashMap.newKeySet();

  record Seen(String app, String route, Set<String> markers) {}

  /** Returns a file's content. Its key is its own, so that no other file overrides it. */
  static String content(String file, int version) {
    return "%s: from_%s_%d\n".formatted(file, file, version);
  }

  void committed(Collection<String> contents) {
    commits.add(String.join("", contents));
  }

  void saw(String app, String route, String response) {
    seen.add(new Seen(app, route, markers(app, response)));
  }

  long distinctStates() {
    return seen.stream().map(Seen::markers).distinct().count();
  }

  List<Seen> violations() {
    return seen.stream()
        .filter(each ->
            commits.stream().noneMatch(commit -> markers(each.app, commit).equals(each.markers)))
        .toList();
  }

  private static Set<String> markers(String app, String text) {
    return MARKER
        .matcher(text)
        .results()
        .filter(
            marker -> marker.group(1).startsWith(app) || marker.group(1).startsWith("application"))
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }
}
