package dev.muster.protocol.rest.config;

import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.Views;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/** Caches a page's JSON, so that long polls that receive the same page share one encoding. */
@Singleton
public class CachingPageEncoder {
  public static final String DESCRIPTION =
      "Each page scans at most 10,000 entries. Follow `next` even if a page is empty.";

  private final Views views;

  CachingPageEncoder(Views views) {
    this.views = views;
  }

  public Uni<HttpResult> encode(Versioned<?> result) {
    return Workers.run(result.large(), () -> HttpResult.from(result, this::withPage));
  }

  private HttpResult withPage(HttpResult head, Object page) {
    return head.withJson(
        views.encoded("page@" + System.identityHashCode(page), page, () -> Json.encode(page)));
  }
}
