package dev.muster.service.watch;

import dev.muster.service.Call;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import java.util.function.BiFunction;

/**
 * A read that is bound to its parameters, but to no caller. A GET and a watch in a batch poll run
 * the same read, so they have the same permissions and results. Immutable.
 *
 * @param operation starts the operation that authorizes and audits a caller's read
 * @param watch creates the watch of a caller that is authorized
 */
public record Read<T>(
    BlockingQueries queries,
    BiFunction<Call, ReadOptions, ServiceOperation> operation,
    BiFunction<Call, ReadOptions, Watch<T>> watch) {

  /** Returns the value as soon as the caller does not have it, or "unchanged" at the timeout. */
  public Uni<Versioned<T>> run(Call call, ReadOptions options) {
    return operation.apply(call, options).run(() -> queries.poll(watch.apply(call, options)));
  }
}
