package dev.muster.service.config.history;

import dev.muster.access.permission.Address;
import dev.muster.config.ConfigLimits;
import dev.muster.config.history.RecentChanges;
import dev.muster.config.item.Publication;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists the releases of many items, newest first. */
@Singleton
public class RecentChangeService {
  /** A cursor position: revision, release, namespace and item. */
  private static final Pattern POSITION =
      Pattern.compile("(\\d{1,18})/(\\d{1,18})/([^/]*)/(.*)", Pattern.DOTALL);

  private final NamespaceQueries lists;

  RecentChangeService(NamespaceQueries lists) {
    this.lists = lists;
  }

  /** Selects changes; null matches all. The search covers names and messages, ignoring case. */
  public record ChangeFilter(
      @Nullable String namespace, String prefix, @Nullable String author, @Nullable String search) {
    public ChangeFilter {
      if (namespace != null && !NamespaceNodes.isName(namespace)) {
        throw MusterException.invalidParameter("namespace", "must be " + NamespaceNodes.NAME_RULE);
      }
      if (search != null
          && (search.isEmpty() || search.length() > RequestLimits.SEARCH_CHARS_MAX)) {
        throw MusterException.invalidParameter(
            "search", "must be 1 to " + RequestLimits.SEARCH_CHARS_MAX + " characters");
      }
    }

    private boolean matches(String item, Publication publication) {
      return (author == null || author.equals(publication.author()))
          && (isFoundIn(item) || isFoundIn(publication.message()));
    }

    private boolean isFoundIn(String text) {
      return search == null
          || text.toLowerCase(Locale.ROOT).contains(search.toLowerCase(Locale.ROOT));
    }
  }

  public record RecentChange(
      String namespace,
      String name,
      long release,
      long revision,
      String at,
      String action,
      @Nullable Long origin,
      String author,
      String message,
      String contentType,
      int size) {
    static RecentChange of(RecentChanges.Change change) {
      ReleaseSummary release = ReleaseSummary.of(change.release());
      return new RecentChange(
          change.namespace(),
          change.item(),
          release.release(),
          release.revision(),
          release.at(),
          release.action(),
          release.origin(),
          release.author(),
          release.message(),
          release.contentType(),
          release.size());
    }
  }

  public record RecentChangePage(
      List<RecentChange> changes, @Nullable String next, @Nullable Boolean filtered) {}

  public Uni<Versioned<RecentChangePage>> list(
      Call call, ChangeFilter filter, Cursor cursor, ReadOptions options) {
    String namespace = filter.namespace;
    var selection =
        new RecentChanges.Selection(
            namespace,
            filter.prefix,
            filter.author == null && filter.search == null ? null : filter::matches,
            decode(cursor.after()),
            cursor.limit(),
            ConfigLimits.PAGE_SCAN_MAX);
    BiFunction<State, Visibility, RecentChangePage> reader =
        (state, visibility) -> {
          var page = RecentChanges.page(state, selection, visibility::includesItem);
          return new RecentChangePage(
              page.changes().stream().map(RecentChange::of).toList(),
              page.next() == null ? null : cursor.next(encode(page.next())),
              visibility.flag());
        };
    Path branch = RecentChanges.path(namespace);
    Address address = namespace == null ? Addresses.NAMESPACES : Addresses.configs(namespace);
    return call.list(address)
        .run(() -> lists.pollShared(call, options, namespace, branch, cursor, reader));
  }

  private static String encode(RecentChanges.Position position) {
    return position.revision()
        + "/"
        + position.release()
        + "/"
        + position.namespace()
        + "/"
        + position.item();
  }

  private static RecentChanges.@Nullable Position decode(String position) {
    if (position.isEmpty()) {
      return null;
    }
    Matcher parts = POSITION.matcher(position);
    if (!parts.matches()) {
      throw Cursor.invalid();
    }
    return new RecentChanges.Position(
        Long.parseLong(parts.group(1)),
        parts.group(3),
        parts.group(4),
        Long.parseLong(parts.group(2)));
  }
}
