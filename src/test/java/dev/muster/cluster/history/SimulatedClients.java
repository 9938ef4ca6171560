package dev.muster.cluster.history;

import dev.muster.cluster.history.OperationResult.Conflict;
import dev.muster.cluster.history.OperationResult.Done;
import dev.muster.cluster.history.OperationResult.Found;
import dev.muster.cluster.history.OperationResult.Missing;
import dev.muster.cluster.history.OperationResult.Unknown;
import dev.muster.cluster.history.Request.CompareAndSet;
import dev.muster.cluster.history.Request.Create;
import dev.muster.cluster.history.Request.Delete;
import dev.muster.cluster.history.Request.Read;
import dev.muster.cluster.history.Request.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Generates a seeded, linearizable history of twelve concurrent clients on five keys. Some writes
 * get no response.
 */
final class SimulatedClients {
  private static final int CLIENTS = 12;
  private static final int KEYS = 5;
  private static final int UNKNOWN_PER_MILLE = 10;

  private final Random random;
  private final Map<String, ObservedValue> store = new HashMap<>();
  private long revision;

  SimulatedClients(long seed) {
    random = new Random(seed);
  }

  List<Operation> run(int count) {
    List<Operation> history = new ArrayList<>();
    long[] lastReturnNanos = new long[CLIENTS];
    // Operations take effect in loop order, each between its call and its return.
    for (int i = 0; i < count; i++) {
      int client = i % CLIENTS;
      long effect = 1_000L * (i + 1);
      long invoked = Math.max(lastReturnNanos[client] + 1, effect - random.nextInt(4_000));
      long returned = effect + random.nextInt(4_000);
      lastReturnNanos[client] = returned;
      String key = "k" + random.nextInt(KEYS);
      Request request = request(key, "v" + i);
      boolean lost = request.isWrite() && random.nextInt(1000) < UNKNOWN_PER_MILLE;
      OperationResult outcome = lost && random.nextBoolean() ? new Unknown() : apply(key, request);
      history.add(
          new Operation(
              "c" + client,
              key,
              request,
              lost ? new Unknown() : outcome,
              invoked,
              lost ? Long.MAX_VALUE : returned));
    }
    return history;
  }

  private Request request(String key, String value) {
    ObservedValue held = store.get(key);
    long guess = held == null ? revision : held.revision() - (random.nextInt(4) == 0 ? 1 : 0);
    return switch (random.nextInt(8)) {
      case 0, 1, 2 -> new Read();
      case 3, 4 -> new Write(value);
      case 5 -> new CompareAndSet(guess, value);
      case 6 -> new Create(value);
      default -> random.nextInt(3) == 0 ? new Delete() : new CompareAndSet(guess, value);
    };
  }

  private OperationResult apply(String key, Request request) {
    ObservedValue held = store.get(key);
    if (request instanceof Read) {
      return held == null ? new Missing() : new Found(held.revision(), held.value());
    }
    if (request instanceof Write write) {
      return put(key, write.value());
    }
    if (request instanceof Create create) {
      return held == null ? put(key, create.value()) : new Conflict(held.revision());
    }
    if (held == null) {
      return new Missing();
    }
    if (request instanceof CompareAndSet swap) {
      return held.revision() == swap.expectedRevision()
          ? put(key, swap.value())
          : new Conflict(held.revision());
    }
    store.remove(key);
    return new Done(++revision);
  }

  private OperationResult put(String key, String value) {
    store.put(key, new ObservedValue(++revision, key, value));
    return new Done(revision);
  }
}
