package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.namespace.NamespaceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServedCommitTest extends SourceFixture {
  private final ServedCommits commits = new ServedCommits();

  @Test
  void aRefIsMissingFromItsDeletionUntilItIsFetchedAgain() throws IOException {
    follow("a.txt", "1");
    pollWithoutRepository();
    assertFalse(served().isRefMissing());
    repository.git("branch", "-m", "other");
    poll();
    assertTrue(served().isRefMissing());
    pollWithoutRepository();
    assertTrue(served().isRefMissing());
    repository.git("branch", "-m", "main");
    poll();
    assertFalse(served().isRefMissing());
  }

  @Test
  void aPollAddsTheNamesThatWereNotStored() {
    String id = follow("a.txt", "1");
    String stored = progress().source().node().child("status").data().utf8();
    String older = stored.replace(",\"refNames\":[\"main\"]", "");
    var path = NamespaceNodes.source(NS).child("status");
    write(new Change.Put(path, Bytes.utf8(older), Change.attributes(Map.of())));
    assertNull(progress().current().refNames());
    assertEquals(id, served().id());
    assertTrue(served().refNames().contains("main"));
    poll();
    assertEquals(List.of("main"), progress().current().refNames());
    assertIdle();
  }

  private ServedCommit served() {
    return commits.find(store.local(), NS);
  }

  private void pollWithoutRepository() throws IOException {
    Path away = Files.move(repository.directory(), root.resolve("away"));
    sources.trigger(NS, false).join();
    tick();
    Files.move(away, repository.directory());
  }
}
