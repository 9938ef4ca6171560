package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EndedServicesTest {
  private static final List<Finding> FOUND =
      List.of(
          ProblemKind.SERVICE_ENDED.at("shop", "laptop", ""),
          ProblemKind.SERVICE_ENDED.at("shop", "cart", ""),
          ProblemKind.SERVICE_LOST.at("shop", "mailer", ""));

  @Test
  void onlyAServiceWithoutAnOwnerAndASubscriberIsHarmless() {
    assertEquals(List.of("laptop"), harmless("CART", 0, List.of()));
    assertEquals(List.of("laptop", "cart"), harmless("stock", 0, List.of()));
    assertEquals(List.of(), harmless("*", 0, List.of()));
  }

  @Test
  void aSilentNodeOrAnUntrackedClientMayHideASubscriber() {
    assertEquals(List.of(), harmless("stock", 0, List.of("n2")));
    assertEquals(List.of(), harmless("stock", 1, List.of()));
  }

  private static List<String> harmless(String wanted, int untracked, List<String> silentNodes) {
    var client = new ClientIdentity("till", "10.0.0.1", "", "rest");
    var consumer = new ServiceConsumer(client, new TreeSet<>(List.of(wanted)), 0);
    var listing =
        new SubscriptionListing<>(List.of(consumer), 1, 0, untracked, new TreeSet<>(silentNodes));
    return new EndedServices(services -> CompletableFuture.completedFuture(listing))
        .rate(FOUND).stream()
            .filter(each -> each.harm() == ProblemKind.Harm.NONE)
            .map(Finding::subject)
            .toList();
  }
}
