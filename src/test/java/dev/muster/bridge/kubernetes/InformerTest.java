package dev.muster.bridge.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.outbound.RecordingProxy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import dev.muster.store.memory.Heap;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InformerTest {
  /** The answers to the next list requests. The last one repeats. */
  private final Deque<String> pages = new ConcurrentLinkedDeque<>();

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final AtomicInteger changes = new AtomicInteger();
  private volatile String events = "";
  private final StubServer server = new StubServer(this::respond);
  private final Informer<String> informer =
      new Informer<>(
          () -> RemoteServer.withToken(server.http, server.url(), ""),
          "/pods",
          "",
          object -> object.at("/metadata/name").asText(),
          name -> 0);

  InformerTest() throws IOException {}

  @AfterEach
  void close() {
    informer.close();
    server.close();
  }

  private String respond(String request) {
    requests.add(request);
    if (request.contains("watch=true")) {
      return request.endsWith("resourceVersion=1") ? events : "";
    }
    return pages.size() > 1 ? pages.removeFirst() : pages.getFirst();
  }

  private static String page(String name, String next) {
    return "{'items':[{'metadata':{'name':'%s'}}],'metadata':{'resourceVersion':'1','continue':'%s'}}"
        .formatted(name, next);
  }

  private static String event(String type, String name) {
    return "{'type':'%s','object':{'metadata':{'name':'%s','resourceVersion':'2'}}}\n"
        .formatted(type, name);
  }

  private List<String> current() {
    return Heap.FETCHES.call(informer::current);
  }

  @Test
  void readsAllPagesAndDoesNotWatchAfterItIsClosed() {
    pages.addAll(List.of(page("b", "next"), page("a", "")));
    informer.watch(changes::incrementAndGet);
    informer.close();
    assertEquals(List.of("a", "b"), current());
    assertLinesMatch(List.of(".*continue=", ".*continue=next"), requests);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'kind':'Status','metadata':{}}",
        "{'items':[],'metadata':1}",
        "{'items':[],'metadata':{'continue':'next'}}",
        "{'items':[{"
      })
  @Timeout(60)
  void failsInsteadOfReturningSomePages(String second) {
    pages.addAll(List.of(page("a", "next"), second));
    assertThrows(RemoteException.class, this::current);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{'type':'ERROR','object':{'code':410}}\n", "<html>\n"})
  void listsAgainAfterTheWatchEnds(String last) {
    pages.addAll(List.of(page("a", ""), page("c", "")));
    events =
        event("MODIFIED", "a")
            + event("BOOKMARK", "")
            + event("ADDED", "b")
            + event("DELETED", "a")
            + last;
    informer.watch(changes::incrementAndGet);
    current();
    Await.until("the events are applied", () -> changes.get() >= 2);
    events = "";
    Await.until("the new list is returned", () -> current().equals(List.of("c")));
    assertEquals(2, changes.get(), "Only the addition and the deletion are changes");
  }

  @Test
  void reportsARefusedWatch() throws IOException {
    pages.add(page("a", ""));
    try (var proxy = new RecordingProxy(server.url(), "/refused")) {
      var urls = List.of(proxy.url(), proxy.url() + "/refused").iterator();
      var refused =
          new Informer<>(
              () -> RemoteServer.withToken(server.http, urls.next(), ""),
              "/pods",
              "",
              JsonNode::toString,
              text -> 0);
      refused.watch(changes::incrementAndGet);
      var failure = assertThrows(RemoteException.class, () -> Heap.FETCHES.call(refused::current));
      assertLinesMatch(
          List.of("Cannot watch.*404.*"), List.of(String.valueOf(failure.getMessage())));
    }
  }
}
