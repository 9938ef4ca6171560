package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.service.problem.TeamProcesses;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit must not lock a running process out of its configuration. */
class SourceLockoutsTest extends SourceFixture {
  private final TeamProcesses team = new TeamProcesses(store);

  @BeforeEach
  void startAProcess() {
    follow("till.yml", "a: 1", "db.yml", "pool: 1");
    team.grant("till", "read till.yml");
    team.createToken("till", null);
    team.start("till", "till", true);
  }

  @ParameterizedTest
  @CsvSource({"spring.config.import: db.yml, read, db.yml", "a: \"{cipher}00\", reveal, till.yml"})
  void aCommitWaitsForTheGrant(String text, String verb, String item) {
    push("till.yml", text);
    String error = syncError().detail();
    assertTrue(error.contains("'till' lacks " + verb + ":/namespaces/shop/configs/" + item), error);
    assertEquals("a: 1", content("till.yml"));

    team.grant("till", "read till.yml", verb + " " + item);
    poll();
    assertEquals(text, content("till.yml"));
  }

  @Test
  void neitherALaptopNorAnEarlierLockoutStopsACommit() {
    team.grant("laptop", "read till.yml");
    team.createToken("laptop", null);
    team.start("till", "laptop", false);
    team.grant("till", "read db.yml");
    push("till.yml", "spring.config.import: db.yml");
    assertEquals("spring.config.import: db.yml", content("till.yml"));
  }
}
