package dev.muster.cluster.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records operations as they happen. Any thread may record. Read it after the clients have stopped.
 */
public final class History {
  private final long startNanos = System.nanoTime();
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

  /** Records that a client is about to send a request. The outcome is unknown until it is set. */
  public Call invoke(String client, String key, Request request) {
    Call call = new Call(client, key, request);
    calls.add(call);
    return call;
  }

  /** Returns the operations, without definite failures and reads with unknown outcomes. */
  public List<Operation> operations() {
    List<Operation> operations = new ArrayList<>();
    for (Call call : calls) {
      Operation operation = call.operation;
      boolean irrelevant =
          operation.outcome() instanceof OperationResult.Failed
              || (operation.isUnknown() && !operation.request().isWrite());
      if (!irrelevant) {
        operations.add(operation);
      }
    }
    return operations;
  }

  /**
   * Writes one line per operation, including failed ones. Times are microseconds since the start.
   */
  public void writeTo(Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, calls.stream().map(call -> call.operation.toString()).toList());
  }

  private long nanos() {
    return System.nanoTime() - startNanos;
  }

  /** A request in flight. */
  public final class Call {
    private volatile Operation operation;

    private Call(String client, String key, Request request) {
      operation =
          new Operation(
              client, key, request, new OperationResult.Unknown(), nanos(), Long.MAX_VALUE);
    }

    /** Records the outcome and returns it. */
    public <T extends OperationResult> T returned(T outcome) {
      Operation invoked = operation;
      operation =
          new Operation(
              invoked.client(),
              invoked.key(),
              invoked.request(),
              outcome,
              invoked.invokedNanos(),
              outcome instanceof OperationResult.Unknown ? Long.MAX_VALUE : nanos());
      return outcome;
    }
  }
}
