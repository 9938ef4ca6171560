package dev.muster.service.watch;

import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.CallGroup;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs several reads in one {@link Poll}. Each is authorized and audited as if it were alone. */
public final class BatchPoll {
  private BatchPoll() {}

  /**
   * One of the reads.
   *
   * @param read throws if the request's text for it is invalid
   * @param known the versions that the caller has
   */
  public record Entry(Supplier<Read<byte[]>> read, List<Long> known) {}

  /** An entry's result, or its error. */
  public record Outcome(@Nullable Versioned<byte[]> result, @Nullable MusterException error) {}

  /**
   * The result of the request's own watch, and the entries' outcomes in their order.
   *
   * @param hasSecret whether a value or an error among them may contain a secret
   */
  public record Results<T>(Versioned<T> own, List<Outcome> entries, boolean hasSecret) {}

  /** Waits until the request's own watch or an entry has a result, or until the timeout. */
  public static <T> Uni<Versioned<Results<T>>> run(
      BlockingQueries queries, Watch<T> own, List<Entry> entries) {
    List<Watch<byte[]>> watches = new ArrayList<>(entries.size());
    CallGroup group = new CallGroup(own.call);
    for (Entry entry : entries) {
      ReadOptions options = own.options.waitingFor(entry.known, own.options.timeout());
      watches.add(open(group.newEntry(), options, entry.read));
    }
    return new Poll<>(queries, own, watches)
        .start(own.options.timeout())
        .flatMap(result -> conclude(own.call, result, watches));
  }

  private static Watch<byte[]> open(Call call, ReadOptions options, Supplier<Read<byte[]>> bind) {
    try {
      Read<byte[]> read = bind.get();
      Uni<Void> admitted = read.operation().apply(call, options).admit();
      return read.watch().apply(call, options).after(admitted);
    } catch (MusterException refused) {
      return Watch.failed(call, refused);
    }
  }

  /** Holds the results back until their audit events are written. */
  private static <T> Uni<Versioned<Results<T>>> conclude(
      Call request, Versioned<T> own, List<Watch<byte[]>> watches) {
    List<Outcome> outcomes = new ArrayList<>(watches.size());
    List<Uni<Void>> audits = new ArrayList<>();
    boolean hasSecret = request.hasRevealedSecret();
    for (Watch<byte[]> watch : watches) {
      hasSecret |= watch.hasResult() && watch.call.hasRevealedSecret();
      MusterException error = watch.error();
      outcomes.add(new Outcome(error == null ? watch.result() : null, error));
      request.include(watch.call);
      ServiceOperation operation = watch.call.operation();
      if (operation != null) {
        Uni<Void> audit = error == null ? operation.audit(watch.result()) : operation.audit(error);
        if (audit != null) {
          audits.add(audit);
        }
      }
    }
    var results = Versioned.at(own.revision(), new Results<>(own, outcomes, hasSecret));
    return audits.isEmpty()
        ? Uni.createFrom().item(results)
        : Uni.join().all(audits).andFailFast().replaceWith(results);
  }
}
