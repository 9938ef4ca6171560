package dev.muster.config.controller;

import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;

/** Runs the queries of metric checks. */
@FunctionalInterface
public interface MetricSource {
  /**
   * Returns the highest value of a query's result, which is empty if it has no number. Does not
   * block. A failure's message may be shown to users.
   */
  CompletableFuture<OptionalDouble> query(String namespace, String url, String query);
}
