package dev.muster.protocol.zookeeper;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectResponse;

/**
 * Runs a list of steps on one server, under a root node of its own. Only one client acts at a time,
 * so each client's responses and events are deterministic. An event arrives at the latest before
 * the response that shows its change.
 */
final class Run implements Closeable {
  private static final Set<String> REFUSED =
      Set.of(Code.UNIMPLEMENTED.toString(), Code.AUTHFAILED.toString());

  /**
   * Creates the root and a private parent, so that other runs cannot affect the root's siblings.
   */
  private static final Step ROOT =
      new Step.Requests(
          0,
          List.of(
              RawRequest.createAbove(""),
              RawRequest.create("/", null, AccessLists.OPEN, 0, false)));

  private final InetSocketAddress address;
  private final String root;
  private final Map<Integer, ClientSession> clients = new TreeMap<>();
  private final Map<Long, String> sessionNames = new HashMap<>();
  private final Transactions transactions = new Transactions();
  private final Set<Long> sessionEnds = new HashSet<>();
  private final Answers answers = new Answers(transactions, sessionNames);

  private Run(InetSocketAddress address, String root) {
    this.address = address;
    this.root = root;
  }

  /** Returns the transcript of each step, followed by that of closing each client's session. */
  static List<String> of(List<Step> steps, Contestant server, String root) {
    try (Run run = new Run(server.address(), root)) {
      run.perform(ROOT, "root");
      List<String> heard = new ArrayList<>();
      for (Step step : steps) heard.add(run.perform(step, "#" + heard.size()));
      for (int client : List.copyOf(run.clients.keySet()))
        heard.add(run.perform(farewell(client), "close"));
      return heard;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Step farewell(int client) {
    return new Step.Requests(client, List.of(RawRequest.closeSession()));
  }

  private String perform(Step step, String name) throws IOException {
    List<String> heard = new ArrayList<>();
    ClientSession client =
        clients.computeIfAbsent(step.client(), any -> new ClientSession(address, root));
    try {
      if (step instanceof Step.Requests all) {
        connect(client, step.client(), heard);
        exchange(client, all.requests(), name, heard);
        // ZooKeeper also disconnects after these errors, but asynchronously.
        if (heard.stream().anyMatch(REFUSED::contains)) client.hangUp();
        if (all.requests().stream().anyMatch(Run::endsSession)) {
          client.hangUp();
          clients.remove(step.client());
        }
      } else {
        client.hangUp();
      }
    } catch (IOException | RuntimeException e) {
      // A real client could not continue either.
      heard.add("protocol error: " + e);
      client.close();
    }
    return String.join("\n", heard).replace(root + "/", "/").replace(root, "/");
  }

  private void exchange(
      ClientSession client, List<RawRequest> requests, String name, List<String> heard)
      throws IOException {
    List<ClientSession.Frame> frames = client.exchange(requests);
    remember(frames, requests, name);

    int before = heard.size();
    List<String> unordered = new ArrayList<>();
    Iterator<RawRequest> asked = requests.iterator();
    for (ClientSession.Frame frame : inTime(frames)) {
      long zxid = frame.header().getZxid();
      if (frame.isEvent()) {
        // The ephemeral nodes of a closed session are deleted in no particular order.
        (sessionEnds.contains(zxid) ? unordered : heard).add(answers.event(zxid, frame.rest()));
      } else {
        heard.add(answer(asked.next(), frame));
      }
    }
    heard.addAll(before, unordered.stream().sorted().toList());
    if (asked.hasNext()) heard.add("connection closed");
  }

  /**
   * Moves each event to just before the first response that shows its change, because a server may
   * send it earlier.
   */
  private static List<ClientSession.Frame> inTime(List<ClientSession.Frame> frames) {
    List<ClientSession.Frame> ordered = new ArrayList<>();
    Deque<ClientSession.Frame> events = new ArrayDeque<>();
    for (ClientSession.Frame frame : frames) {
      if (frame.isEvent()) {
        events.add(frame);
        continue;
      }
      long seen = frame.header().getZxid();
      while (!events.isEmpty() && (seen <= 0 || events.peek().header().getZxid() <= seen))
        ordered.add(events.remove());
      ordered.add(frame);
    }
    ordered.addAll(events);
    return ordered;
  }

  /** Resumes the client's session, or opens a new one if it has expired. */
  private void connect(ClientSession client, int number, List<String> heard) throws IOException {
    for (int attempt = 0; attempt < 2 && !client.connected(); attempt++) {
      ConnectResponse response = client.connect();
      boolean refused = response.getSessionId() == 0;
      heard.add(
          "%s, timeout %d, password of %d bytes%s"
              .formatted(
                  refused ? "no session" : "session",
                  response.getTimeOut(),
                  response.getPasswd().length,
                  response.getReadOnly() ? ", read-only" : ""));
      if (refused) client.close();
      else
        sessionNames.computeIfAbsent(
            client.id(), any -> "client " + number + " in session " + sessionNames.size());
    }
  }

  /**
   * Names the zxids of successful writes. This precedes formatting, because an event arrives before
   * the response to the write that caused it.
   */
  private void remember(List<ClientSession.Frame> frames, List<RawRequest> requests, String name)
      throws IOException {
    List<ClientSession.Frame> replies = frames.stream().filter(frame -> !frame.isEvent()).toList();
    for (int i = 0; i < replies.size(); i++) {
      if (!Answers.changed(requests.get(i), replies.get(i))) continue;
      long zxid = replies.get(i).header().getZxid();
      transactions.made(zxid, requests.size() == 1 ? name : name + "." + i);
      if (endsSession(requests.get(i))) sessionEnds.add(zxid);
    }
  }

  private String answer(RawRequest request, ClientSession.Frame frame) throws IOException {
    int error = frame.header().getErr();
    String what =
        error == 0
            ? ("ok " + answers.body(request.opcode(), frame.rest())).strip()
            : Answers.code(error);
    // The zxid of these responses is not compared, because they expose no state.
    boolean timeless =
        endsSession(request) || request.opcode() == OpCode.auth || REFUSED.contains(what);
    if (timeless) return what;
    return "%s (%d bytes, sees %s)"
        .formatted(what, frame.length(), transactions.upTo(frame.header().getZxid()));
  }

  private static boolean endsSession(RawRequest request) {
    return request.opcode() == OpCode.closeSession;
  }

  @Override
  public void close() throws IOException {
    for (ClientSession client : clients.values()) client.close();
  }
}
