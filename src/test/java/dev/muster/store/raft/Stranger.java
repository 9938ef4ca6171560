package dev.muster.store.raft;

import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.tls.MemberFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jgroups.protocols.MsgStats;
import org.jspecify.annotations.Nullable;

/** A process that has all a member has but the right to be one, and tries to join. */
public final class Stranger {
  /** What it prints if others take it for a member. */
  public static final String JOINED = "JOINED";

  /** What it prints if somebody has answered, though nobody took it for a member. */
  private static final String HEARD = "HEARD";

  /** What it prints if nobody has answered a word. */
  public static final String ALONE = "ALONE";

  /** Members that find each other need about five seconds at most (MERGE3). */
  private static final Duration TRIES = Duration.ofSeconds(10);

  private Stranger() {}

  /**
   * Tries it.
   *
   * @param arguments its address, its data directory, the members as {@code host:port} with commas
   *     between them; a certificate, its key and a CA if it has such
   */
  public static void main(String... arguments) throws Exception {
    @Nullable MemberFiles tls =
        arguments.length < 6
            ? null
            : new MemberFiles(
                Path.of(arguments[3]), Path.of(arguments[4]), Path.of(arguments[5]), null);
    RaftConfig config =
        new RaftConfig(
            RaftConfig.CLUSTER,
            "stranger",
            List.of("stranger", "n1", "n2"),
            arguments[0],
            7800,
            List.of(arguments[2].split(",")),
            Path.of(arguments[1]),
            RaftConfig.SNAPSHOT_LOG_BYTES,
            tls,
            false);
    Stack stack =
        Stack.open(
            config,
            LogOptions.defaults(),
            new Journal(),
            (reason, message, cause) -> cause.printStackTrace(),
            (leader, term) -> {});
    stack.connect();
    long until = System.nanoTime() + TRIES.toNanos();
    while (stack.channel().getView().size() == 1 && System.nanoTime() - until < 0) {
      Thread.sleep(20);
    }
    boolean joined = stack.channel().getView().size() > 1;
    System.out.println(joined ? JOINED : answers(stack) > 0 ? HEARD : ALONE);
    Runtime.getRuntime().halt(0); // as rudely as strangers are
  }

  /** How many messages have come from others: members answer each who asks for them. */
  static long answers(Stack stack) {
    MsgStats stats = stack.channel().getProtocolStack().getTransport().getMessageStats();
    return stats.getNumMsgsReceived();
  }
}
