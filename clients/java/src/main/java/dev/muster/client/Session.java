package dev.muster.client;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * A session that holds locks, permits and leadership. The client sends its heartbeats in the
 * background. The servers release everything it holds when it is closed or its TTL expires.
 * Thread-safe.
 *
 * <p>The session is lost when a server reports that it has ended, or when the TTL has passed since
 * the last acknowledged heartbeat was sent, for example during an outage or a process pause. A lost
 * session never recovers, so open a new one. Time is measured with {@link System#nanoTime()}. If
 * that stops while the machine is suspended, the next heartbeat detects the loss.
 */
public interface Session extends AutoCloseable {
  /** Returns the id that the servers assigned. */
  String id();

  Duration ttl();

  /** Returns whether the session is neither lost nor closed, by the local clock. */
  boolean isAlive();

  /**
   * Adds a listener that runs once, on the client's listener executor, when the session is lost or
   * if it already is. Closing the session does not call it.
   *
   * @param listener receives the cause, such as {@link MusterException#UNKNOWN_SESSION}
   */
  void onLost(Consumer<MusterException> listener);

  /** Returns a handle to a lock, without sending a request. */
  Lock lock(String name);

  /**
   * Returns a handle to several locks, without sending a request. They are acquired atomically,
   * which avoids deadlocks between sessions.
   */
  Lock locks(String... names);

  /** Returns a handle to an existing semaphore, without sending a request. */
  Semaphore semaphore(String name);

  /** Returns a consumer for a queue, without sending a request. */
  QueueConsumer consumer(String queue);

  /**
   * Returns a handle to a double barrier, without sending a request.
   *
   * @param members the number of sessions including this one: 1 to 1,000, and the same for all
   */
  DoubleBarrier doubleBarrier(String name, int members);

  /**
   * Joins a group and waits for the acknowledgement.
   *
   * @param id unique within the group; a restarted process can reuse its id after its old session
   *     ends
   * @param json the data to publish: any JSON value of up to 32 KiB
   * @throws MusterException {@link MusterException#MEMBER_TAKEN}, or an error described in {@link
   *     Membership}
   */
  Membership join(String group, String id, String json);

  /**
   * Campaigns in an election until the campaign is closed or the session ends. Does not block.
   *
   * @param proclamation the value to publish as leader
   * @throws IllegalStateException if this session is already a candidate in the election
   */
  Campaign campaign(String election, Proclamation proclamation, CandidateListener listener);

  /**
   * Ends the session, which releases everything it holds or awaits, and waits for the
   * acknowledgement. After the close timeout, it returns and leaves the TTL to expire. Leaders are
   * notified of their loss, and waiting calls fail with {@link MusterException#UNKNOWN_SESSION}.
   * Later calls do nothing.
   */
  @Override
  void close();
}
