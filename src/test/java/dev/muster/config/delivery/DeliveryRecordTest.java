package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.FailureKind;
import dev.muster.config.delivery.Deliveries.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the line in which a delivery record is stored. */
class DeliveryRecordTest {
  @Test
  void aFailedStartKeepsItsKindWithAnyReason() {
    var record =
        new DeliveryRecord(
            "web", 7, Result.FAILED, FailureKind.FAILED_START, "other", UnusedKeys.NONE, 1_000);

    String line = Deliveries.encode(List.of(record)).utf8().strip();

    assertEquals(record, DeliveryRecord.parse(line));
    assertEquals("7 +1000 failed web other", line);
  }

  @ParameterizedTest
  @CsvSource({
    "7 1000 failed web The application failed to start: no pool, FAILED_START",
    "7 1000 failed web no pool, REJECTED",
    "'7 1000 applied web ', NONE"
  })
  void aLineWithoutTheMarkIsClassifiedByItsReason(String line, FailureKind kind) {
    assertEquals(kind, DeliveryRecord.parse(line).failureKind());
  }
}
