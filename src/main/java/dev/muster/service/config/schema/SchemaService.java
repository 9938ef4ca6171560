package dev.muster.service.config.schema;

import dev.muster.access.permission.Verb;
import dev.muster.config.WriteResult;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.WriteResults;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages the JSON Schemas of items and folders. Writes also need the read permission, because a
 * rejection discloses the content of existing items.
 */
@Singleton
public class SchemaService {
  private final SchemaWriter schemas;
  private final BlockingQueries queries;
  private final NamespaceQueries lists;

  SchemaService(SchemaWriter schemas, BlockingQueries queries, NamespaceQueries lists) {
    this.schemas = schemas;
    this.queries = queries;
    this.lists = lists;
  }

  public record SchemaDocument(Schemas.Scope scope, Bytes json) {}

  public record SchemaSummary(
      String target, String scope, int size, long revision, String created, String modified) {
    static SchemaSummary of(Schemas.Schema schema) {
      var stat = schema.node().stat();
      return new SchemaSummary(
          schema.target(),
          schema.scope().text(),
          schema.node().data().length(),
          stat.modifiedRevision(),
          Instant.ofEpochMilli(stat.createdMillis()).toString(),
          Instant.ofEpochMilli(stat.modifiedMillis()).toString());
    }
  }

  public record SchemaPage(
      String namespace,
      List<SchemaSummary> schemas,
      @Nullable String next,
      long revision,
      @Nullable Boolean filtered) {}

  public record SchemaWritten(
      String namespace, String target, String scope, long revision, String result) {}

  public Uni<Versioned<SchemaPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    NamespaceQueries.PageReader<SchemaPage> reader =
        (state, version, visibility) -> {
          var page =
              Schemas.page(
                  state,
                  namespace,
                  cursor.after(),
                  cursor.limit(),
                  item -> visibility.includesItem(namespace, item));
          var found = page.entries().stream().map(SchemaSummary::of).toList();
          String next = page.next(last -> cursor.next(last.target()));
          return new SchemaPage(namespace, found, next, version, visibility.flag());
        };
    return call.list(Addresses.configs(namespace))
        .run(() -> lists.poll(call, options, namespace, Schemas::path, reader));
  }

  public Uni<Versioned<SchemaDocument>> get(Call call, ItemKey target, ReadOptions options) {
    WatchPoint point = WatchPoint.node(Schemas.path(target.namespace(), target.name()));
    return call.perform(Action.READ, target.address())
        .run(() -> queries.poll(call, options, point, state -> observe(state, target)));
  }

  /** Sets a schema. Fails if existing items violate it, unless violations are allowed. */
  public Uni<Versioned<SchemaWritten>> put(
      Call call,
      ItemKey target,
      SchemaDocument schema,
      boolean allowViolations,
      Precondition precondition) {
    return call.perform(Action.SCHEMA_PUT, target.address())
        .requiring(Verb.READ, target.address())
        .submit(
            () ->
                fenced(call)
                    .put(
                        target.namespace(),
                        target.name(),
                        schema.scope,
                        schema.json,
                        allowViolations,
                        precondition),
            result -> written(target, schema.scope.text(), WriteResults.written(result)));
  }

  public Uni<Versioned<Deleted>> delete(Call call, ItemKey target, Precondition precondition) {
    return call.perform(Action.SCHEMA_DELETE, target.address())
        .requiring(Verb.READ, target.address())
        .submit(
            () -> fenced(call).delete(target.namespace(), target.name(), precondition),
            result -> WriteResults.deleted(result, target.name()));
  }

  private SchemaWriter fenced(Call call) {
    return call.fenced(schemas, SchemaWriter::new);
  }

  private static Observation<SchemaDocument> observe(State state, ItemKey target) {
    NamespaceChecks.requireExists(state, target.namespace());
    var schema = Schemas.find(state, target.namespace(), target.name());
    if (schema == null) {
      return Observation.absent(() -> Schemas.notFound(target.name()).toException());
    }
    return Observation.of(
        schema.node().stat().modifiedRevision(),
        () -> new SchemaDocument(schema.scope(), schema.node().data()));
  }

  private static Versioned<SchemaWritten> written(
      ItemKey key, String scope, WriteResult.Written write) {
    long revision = write.stat().modifiedRevision();
    return WriteResults.versioned(
        write,
        new SchemaWritten(
            key.namespace(), key.name(), scope, revision, WriteResults.effectName(write)));
  }
}
