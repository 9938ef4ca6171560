package dev.muster.service.config.denial;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks the processes that have asked to be registered, and are not. */
@Singleton
public class RefusedRegistrations {
  private final ReplicatedStore store;
  private final ProcessOwnership ownership;

  RefusedRegistrations(ReplicatedStore store, ProcessOwnership ownership) {
    this.store = store;
    this.ownership = ownership;
  }

  /** Returns the error code that keeps a running process without an instance, or null. */
  public static @Nullable String find(State state, String namespace, ClientProcess process) {
    return process.isEnded() || !process.instances().isEmpty()
        ? null
        : ProcessMark.REFUSED_REGISTRATION.find(state, namespace, process.identity());
  }

  /** Runs a registration, which may also throw, and notes its outcome on the caller's process. */
  public <T> Uni<T> track(Call call, String namespace, Supplier<Uni<T>> registration) {
    String client = call.caller().clientId();
    if (client == null || !ownership.speaksFor(call, namespace, client)) {
      return registration.get();
    }
    Uni<T> result;
    try {
      result = registration.get();
    } catch (RuntimeException invalid) {
      result = Uni.createFrom().failure(invalid);
    }
    return result
        .invoke(() -> ProcessMark.REFUSED_REGISTRATION.remove(store, namespace, client))
        .onFailure()
        .invoke(failure -> {
          MusterException error = Errors.of(failure);
          if (isLasting(error)) {
            ProcessMark.REFUSED_REGISTRATION.add(store, namespace, client, error.code().text());
          }
        });
  }

  /** An overload or an election ends by itself, and a mark for each process would prolong it. */
  private static boolean isLasting(MusterException error) {
    return error.code() != ErrorCode.UNAVAILABLE && error.code() != ErrorCode.TOO_MANY_REQUESTS;
  }
}
