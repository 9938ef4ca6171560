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
 * One script on one server, beneath a node of its own. One client acts at a time, so what each of
 * them hears, and in which order, is determined: an event comes before the answer that shows its
 * cause, at the latest.
 */
final class Run implements Closeable {
  private static final Set<String> REFUSED =
      Set.of(Code.UNIMPLEMENTED.toString(), Code.AUTHFAILED.toString());

  /** Two nodes, so that siblings of the root are counted for this run alone as well. */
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

  /** What the server said to each step, and in the end to the farewell of each client. */
  static List<String> of(List<Step> steps, Contestant server, String root) {
    try (Run run = new Run(server.address(), root)) {
      run.perform(ROOT, "root");
      List<String> heard = new ArrayList<>();
      for (Step step : steps) heard.add(run.perform(step, "#" + heard.size()));
      for (int client : List.copyOf(run.clients.keySet()))
        heard.add(run.perform(farewell(client), "farewell"));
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
        // After these ZooKeeper hangs up as well, but only soon.
        if (heard.stream().anyMatch(REFUSED::contains)) client.hangUp();
        if (all.requests().stream().anyMatch(Run::endsSession)) {
          client.hangUp();
          clients.remove(step.client());
        }
      } else {
        client.hangUp();
      }
    } catch (IOException | RuntimeException e) {
      // Any client would be lost here.
      heard.add("not understood: " + e);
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
        // The nodes of a session go in no order.
        (sessionEnds.contains(zxid) ? unordered : heard).add(answers.event(zxid, frame.rest()));
      } else {
        heard.add(answer(asked.next(), frame));
      }
    }
    heard.addAll(before, unordered.stream().sorted().toList());
    if (asked.hasNext()) heard.add("connection closed");
  }

  /**
   * An event may come early, so it is put where it is due: before the answer that shows its cause.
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

  /** Takes the session up again, or begins another one if the server knows it no more. */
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

  /** Before anything is put into words, since an event comes earlier than its cause's answer. */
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
    // These say nothing of the nodes.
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
