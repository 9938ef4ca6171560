package dev.muster.gitsource.service;

import dev.muster.config.ListPage;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceSettings;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the Git sources of all namespaces, for monitoring. */
@Singleton
public class SourceListing {
  private final BlockingQueries queries;

  SourceListing(BlockingQueries queries) {
    this.queries = queries;
  }

  public record SourceSummary(String namespace, String url, String ref, @Nullable String failure) {
    static SourceSummary of(Source source) {
      SourceSettings settings = source.settings();
      return new SourceSummary(
          source.namespace(), settings.url(), settings.ref(), source.status().failureMessage());
    }
  }

  public record SourcePage(
      List<SourceSummary> sources, @Nullable String next, @Nullable Boolean filtered) {}

  /** Returns a page of the sources that the caller may read, sorted by namespace. */
  public Uni<Versioned<SourcePage>> list(
      Call call, boolean onlyFailed, Cursor cursor, ReadOptions options) {
    return call.list(Addresses.NAMESPACES)
        .run(() ->
            queries.readOnWorker(call, options, state -> page(call, state, onlyFailed, cursor)));
  }

  private static SourcePage page(Call call, State state, boolean onlyFailed, Cursor cursor) {
    Visibility visibility = call.visibility(Addresses.NAMESPACES);
    ListPage<SourceSummary> page =
        ListPage.of(
            Source.list(state).stream()
                .filter(source -> source.namespace().compareTo(cursor.after()) > 0)
                .filter(source -> visibility.includes(Addresses.configs(source.namespace())))
                .map(SourceSummary::of)
                .filter(source -> !onlyFailed || source.failure() != null),
            cursor.limit());
    return new SourcePage(
        page.entries(), page.next(last -> cursor.next(last.namespace())), visibility.flag());
  }
}
