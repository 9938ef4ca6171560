package dev.muster.protocol.rest.binding;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters of a paginated list. */
public record PageParams(
    @Parameter(description = "The maximum number of results")
        @RestQuery
        @Min(1)
        @Max(RequestLimits.PAGE_ITEMS_MAX)
        @DefaultValue("" + RequestLimits.PAGE_ITEMS_DEFAULT)
        int limit,
    @Parameter(description = "The `next` value of the previous page") @RestQuery("cursor")
        @Nullable String token) {
  /** The parameters that may change between pages. */
  private static final Set<String> PER_PAGE = Set.of(Query.LIMIT, Query.CURSOR, Query.CONSISTENCY);

  public Cursor cursor() {
    return cursor("");
  }

  /** Returns the cursor for a list that is filtered by name prefix. */
  public Cursor cursor(String prefix) {
    CurrentRequest.Entry entry = CurrentRequest.entry();
    String id =
        entry != null
            ? entry.listId()
            : listId(RequestPath.of(context()), RequestBinder.query(context()));
    return new Cursor(id, token, prefix, limit);
  }

  /** Identifies the list that a cursor belongs to. Values are length-prefixed to be unambiguous. */
  static String listId(RequestPath path, Query query) {
    StringBuilder text = new StringBuilder(String.join("/", path.segments()));
    for (Map.Entry<String, String> parameter : new TreeMap<>(query.all()).entrySet()) {
      if (!PER_PAGE.contains(parameter.getKey())) {
        String value = parameter.getValue();
        text.append('\n').append(parameter.getKey()).append('=').append(value.length());
        text.append(':').append(value);
      }
    }
    return text.toString();
  }
}
