package dev.muster.store.raft;

import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.tls.MemberTlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jgroups.protocols.MsgStats;
import org.jspecify.annotations.Nullable;

/** A process without valid credentials that tries to join a test cluster, and prints the result. */
public final class NonMemberProcess {
  /** Printed if the members let it into their view. */
  public static final String JOINED = "JOINED";

  /** Printed if it received a message but did not join. */
  private static final String HEARD = "HEARD";

  /** Printed if it received no message. */
  public static final String ALONE = "ALONE";

  /** Discovery takes at most about five seconds (MERGE3). */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

  private NonMemberProcess() {}

  /**
   * Tries to join.
   *
   * @param arguments its own {@code host:port}, the data directory, the members as comma-separated
   *     {@code host:port}, and optionally a certificate, its key and a CA
   */
  public static void main(String... arguments) throws Exception {
    @Nullable MemberTlsFiles tls =
        arguments.length < 6
            ? null
            : new MemberTlsFiles(
                Path.of(arguments[3]), Path.of(arguments[4]), Path.of(arguments[5]), null);
    String[] address = arguments[0].split(":", 2);
    RaftConfig config =
        new RaftConfig(
            RaftConfig.CLUSTER,
            "stranger",
            List.of("stranger", "n1", "n2"),
            address[0],
            Integer.parseInt(address[1]),
            List.of(arguments[2].split(",")),
            Path.of(arguments[1]),
            RaftConfig.SNAPSHOT_LOG_BYTES,
            tls,
            false);
    RaftChannel raftChannel =
        RaftChannel.open(
            config,
            LogOptions.defaults(),
            new RecordingStateMachine(),
            (reason, message, cause) -> cause.printStackTrace(),
            (leader, term) -> {});
    raftChannel.connect();
    long until = System.nanoTime() + JOIN_TIMEOUT.toNanos();
    while (raftChannel.channel().getView().size() == 1 && System.nanoTime() - until < 0) {
      Thread.sleep(20);
    }
    boolean joined = raftChannel.channel().getView().size() > 1;
    System.out.println(joined ? JOINED : messagesReceived(raftChannel) > 0 ? HEARD : ALONE);
    Runtime.getRuntime().halt(0); // Exit without leaving the cluster.
  }

  /** Returns the number of messages received. Members respond to every discovery request. */
  static long messagesReceived(RaftChannel raftChannel) {
    MsgStats stats = raftChannel.channel().getProtocolStack().getTransport().getMessageStats();
    return stats.getNumMsgsReceived();
  }
}
