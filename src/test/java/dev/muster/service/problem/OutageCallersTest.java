package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.State;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OutageCallersTest {
  private static final List<Finding> FOUND =
      List.of(
          ProblemKind.SERVICE_ENDED.at("shop", "laptop", ""),
          ProblemKind.SERVICE_ENDED.at("shop", "cart", ""),
          ProblemKind.SERVICE_LOST.at("shop", "mailer", ""),
          ProblemKind.SERVICE_DRAINED.at("shop", "pay", ""));

  @Test
  void onlyAServiceWithoutAnOwnerAndACallerIsHarmless() {
    assertEquals(
        List.of("NONE NOTICE", "NONE NOTICE", "NOW WARNING", "NOW NOTICE"), rate(Set.of("stock")));
  }

  @Test
  void anOutageWithACallerIsCritical() {
    assertEquals(
        List.of("NONE NOTICE", "NOW CRITICAL", "NOW CRITICAL", "NOW CRITICAL"),
        rate(Set.of("cart", "mailer", "pay")));
  }

  @Test
  void aClientThatMayCallAnyServiceMakesNoneHarmlessAndPagesNobody() {
    assertEquals(
        List.of("NOW NOTICE", "NOW NOTICE", "NOW WARNING", "NOW NOTICE"), rate(Set.of("*")));
  }

  private static List<String> rate(Set<String> called) {
    return new OutageCallers(services -> CompletableFuture.completedFuture(called))
        .rate(State.EMPTY, FOUND).join().stream()
            .map(each -> each.harm() + " " + each.severity())
            .toList();
  }
}
