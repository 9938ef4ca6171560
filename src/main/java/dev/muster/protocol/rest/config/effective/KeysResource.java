package dev.muster.protocol.rest.config.effective;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.RequestBinder;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.config.effective.KeySearchService;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Searches the property keys of all items in a namespace. */
@Path("/api/v1/namespaces/{namespace}/keys")
@Tag(name = "Configuration")
public class KeysResource {
  private final KeySearchService keys;

  KeysResource(KeySearchService keys) {
    this.keys = keys;
  }

  @GET
  @Operation(
      operationId = "findKeys",
      summary = "Find the uses of a key, or list keys",
      description =
          "With `key`, returns its definitions, the properties that refer to it, and the applications and profiles it affects. Otherwise returns a page of keys.")
  public Uni<Versioned<KeySearchService.Keys>> find(
      @RestPath String namespace,
      @Parameter(description = "A dotted key, such as `db.url`") @RestQuery @Nullable String key,
      @Parameter(description = "Lists the keys with this prefix. Cannot be combined with `key`")
          @RestQuery
          @Nullable String prefix,
      @BeanParam PageParams page,
      @BeanParam ReadParams read) {
    String keyPrefix = prefix == null ? "" : prefix;
    Cursor cursor = page.cursor(keyPrefix);
    if (key == null) {
      return keys.list(call(), namespace, keyPrefix, cursor, read.options());
    }
    if (prefix != null
        || page.token() != null
        || RequestBinder.query(context()).text(Query.LIMIT) != null) {
      throw MusterException.invalidParameter(
          "key", "cannot be combined with prefix, limit or cursor");
    }
    return keys.uses(call(), namespace, key, read.options());
  }
}
