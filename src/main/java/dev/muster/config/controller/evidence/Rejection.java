package dev.muster.config.controller.evidence;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;

/** A client's report that it cannot use an item of a change. */
public record Rejection(String client, String item, String detail) {
  public static Rejection of(DeliveryRecord report, String item) {
    return new Rejection(report.client(), item, report.failure());
  }
}
