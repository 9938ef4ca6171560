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
final class ScriptRun implements Closeable {
  private static final Set<String> DISCONNECTING_ERRORS =
      Set.of(Code.UNIMPLEMENTED.toString(), Code.AUTHFAILED.toString());

  /**
   * Creates the root and a private parent, so that other runs cannot affect the root's siblings.
   */
  private static final ClientStep CREATE_ROOT =
      new ClientStep.Requests(
          0,
          List.of(
              RawRequest.createRootParent(""),
              RawRequest.create("/", null, TestAcls.OPEN, 0, false)));

  private final InetSocketAddress address;
  private final String root;
  private final Map<Integer, ClientSession> clients = new TreeMap<>();
  private final Map<Long, String> sessionNames = new HashMap<>();
  private final ZxidNames zxidNames = new ZxidNames();
  private final Set<Long> sessionCloseZxids = new HashSet<>();
  private final ResponseFormatter formatter = new ResponseFormatter(zxidNames, sessionNames);

  private ScriptRun(InetSocketAddress address, String root) {
    this.address = address;
    this.root = root;
  }

  /** Returns the transcript of each step, followed by that of closing each client's session. */
  static List<String> execute(List<ClientStep> steps, ProtocolServer server, String root) {
    try (ScriptRun run = new ScriptRun(server.address(), root)) {
      run.perform(CREATE_ROOT, "root");
      List<String> transcript = new ArrayList<>();
      for (ClientStep step : steps) transcript.add(run.perform(step, "#" + transcript.size()));
      for (int client : List.copyOf(run.clients.keySet()))
        transcript.add(run.perform(closeSessionStep(client), "close"));
      return transcript;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ClientStep closeSessionStep(int client) {
    return new ClientStep.Requests(client, List.of(RawRequest.closeSession()));
  }

  private String perform(ClientStep step, String name) throws IOException {
    List<String> transcript = new ArrayList<>();
    ClientSession client =
        clients.computeIfAbsent(step.client(), any -> new ClientSession(address, root));
    try {
      if (step instanceof ClientStep.Requests batch) {
        connect(client, step.client(), transcript);
        exchange(client, batch.requests(), name, transcript);
        // ZooKeeper also disconnects after these errors, but asynchronously.
        if (transcript.stream().anyMatch(DISCONNECTING_ERRORS::contains)) client.disconnect();
        if (batch.requests().stream().anyMatch(ScriptRun::endsSession)) {
          client.disconnect();
          clients.remove(step.client());
        }
      } else {
        client.disconnect();
      }
    } catch (IOException | RuntimeException e) {
      // A real client could not continue either.
      transcript.add("protocol error: " + e);
      client.close();
    }
    return String.join("\n", transcript).replace(root + "/", "/").replace(root, "/");
  }

  private void exchange(
      ClientSession client, List<RawRequest> requests, String name, List<String> transcript)
      throws IOException {
    List<ClientSession.Frame> frames = client.exchange(requests);
    recordZxids(frames, requests, name);

    int before = transcript.size();
    List<String> unordered = new ArrayList<>();
    Iterator<RawRequest> remaining = requests.iterator();
    for (ClientSession.Frame frame : normalizeEventOrder(frames)) {
      long zxid = frame.header().getZxid();
      if (frame.isEvent()) {
        // The ephemeral nodes of a closed session are deleted in no particular order.
        (sessionCloseZxids.contains(zxid) ? unordered : transcript)
            .add(formatter.event(zxid, frame.body()));
      } else {
        transcript.add(formatResponse(remaining.next(), frame));
      }
    }
    transcript.addAll(before, unordered.stream().sorted().toList());
    if (remaining.hasNext()) transcript.add("connection closed");
  }

  /**
   * Moves each event to just before the first response that shows its change, because a server may
   * send it earlier.
   */
  private static List<ClientSession.Frame> normalizeEventOrder(List<ClientSession.Frame> frames) {
    List<ClientSession.Frame> ordered = new ArrayList<>();
    Deque<ClientSession.Frame> events = new ArrayDeque<>();
    for (ClientSession.Frame frame : frames) {
      if (frame.isEvent()) {
        events.add(frame);
        continue;
      }
      long responseZxid = frame.header().getZxid();
      while (!events.isEmpty()
          && (responseZxid <= 0 || events.peek().header().getZxid() <= responseZxid))
        ordered.add(events.remove());
      ordered.add(frame);
    }
    ordered.addAll(events);
    return ordered;
  }

  /** Resumes the client's session, or opens a new one if it has expired. */
  private void connect(ClientSession client, int number, List<String> transcript)
      throws IOException {
    for (int attempt = 0; attempt < 2 && !client.isConnected(); attempt++) {
      ConnectResponse response = client.connect();
      boolean expired = response.getSessionId() == 0;
      transcript.add(
          "%s, timeout %d, password of %d bytes%s"
              .formatted(
                  expired ? "no session" : "session",
                  response.getTimeOut(),
                  response.getPasswd().length,
                  response.getReadOnly() ? ", read-only" : ""));
      if (expired) client.close();
      else
        sessionNames.computeIfAbsent(
            client.id(), any -> "client " + number + " in session " + sessionNames.size());
    }
  }

  /**
   * Names the zxids of successful writes. This precedes formatting, because an event arrives before
   * the response to the write that caused it.
   */
  private void recordZxids(List<ClientSession.Frame> frames, List<RawRequest> requests, String name)
      throws IOException {
    List<ClientSession.Frame> replies = frames.stream().filter(frame -> !frame.isEvent()).toList();
    for (int i = 0; i < replies.size(); i++) {
      if (!ResponseFormatter.changedState(requests.get(i), replies.get(i))) continue;
      long zxid = replies.get(i).header().getZxid();
      zxidNames.register(zxid, requests.size() == 1 ? name : name + "." + i);
      if (endsSession(requests.get(i))) sessionCloseZxids.add(zxid);
    }
  }

  private String formatResponse(RawRequest request, ClientSession.Frame frame) throws IOException {
    int error = frame.header().getErr();
    String result =
        error == 0
            ? ("ok " + formatter.body(request.opcode(), frame.body())).strip()
            : ResponseFormatter.code(error);
    // The zxid of these responses is not compared, because they expose no state.
    boolean ignoresZxid =
        endsSession(request)
            || request.opcode() == OpCode.auth
            || DISCONNECTING_ERRORS.contains(result);
    if (ignoresZxid) return result;
    return "%s (%d bytes, sees %s)"
        .formatted(result, frame.length(), zxidNames.latestAtOrBefore(frame.header().getZxid()));
  }

  private static boolean endsSession(RawRequest request) {
    return request.opcode() == OpCode.closeSession;
  }

  @Override
  public void close() throws IOException {
    for (ClientSession client : clients.values()) client.close();
  }
}
