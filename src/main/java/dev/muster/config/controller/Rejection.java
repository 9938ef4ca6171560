package dev.muster.config.controller;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;

/** A client's report that it cannot use an item of a change. */
record Rejection(String client, String item, String detail) {
  static Rejection of(DeliveryRecord report, String item) {
    return new Rejection(report.client(), item, report.failure());
  }
}
