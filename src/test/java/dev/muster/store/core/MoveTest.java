package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.path;
import static dev.muster.store.core.Edits.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests {@link Change.Move}. */
class MoveTest {
  private State state = State.EMPTY;
  private List<String> events = List.of();

  private Reply apply(Command command) {
    long index = state.applied() + 1;
    ApplyResult result = state.apply(index, new Entry(index, "a", 0, index, List.of(command)));
    state = result.state();
    events = result.events().stream().map(event -> event.type() + " " + event.path()).toList();
    return result.replies().get(0);
  }

  private Reply transact(Change... changes) {
    return apply(new Command.Transact(List.of(), List.of(changes)));
  }

  private static Change move(String source, String target, boolean sequential) {
    return new Change.Move(path(target), path(source), sequential);
  }

  private RejectionReason rejection(Change... changes) {
    State before = state;
    RejectionReason reason = assertInstanceOf(Reply.Rejected.class, transact(changes)).reason();
    assertEquals(before.tree(), state.tree());
    return reason;
  }

  @Test
  void isADeleteAndAPutWithOneResult() {
    apply(new Command.EnableFeature(Feature.CHANGE_PIPELINE));
    transact(put("/a", "1", Map.of("k", "v")), put("/b", "2"), put("/old", "0"), createNode("/h"));

    Reply reply = transact(move("/a", "/old", false), move("/b", "/h/r", true));

    assertEquals(
        List.of("DELETED /a", "DATA_CHANGED /old", "DELETED /b", "CREATED /h/r0000000000"), events);
    assertEquals(
        List.of(path("/old"), path("/h/r0000000000")),
        ((Reply.Done) reply).results().stream().map(Reply.ChangeResult::path).toList());
    Node moved = Objects.requireNonNull(state.tree().find(path("/old")));
    assertEquals("1", moved.data().utf8());
    assertEquals(Map.of("k", "v"), moved.attributes());
  }

  @Test
  void needsALeafAndAParent() {
    apply(new Command.EnableFeature(Feature.CHANGE_PIPELINE));
    transact(createNode("/a"), createNode("/a/b"));
    assertEquals(RejectionReason.NO_NODE, rejection(move("/none", "/x", false)));
    assertEquals(RejectionReason.NOT_EMPTY, rejection(move("/a", "/x", false)));
    assertEquals(RejectionReason.NO_PARENT, rejection(move("/a/b", "/x/y", false)));
  }

  @Test
  void isRejectedUntilTheFeatureIsEnabled() {
    transact(createNode("/a"));
    assertEquals(RejectionReason.NOT_PERMITTED, rejection(move("/a", "/b", false)));
  }
}
