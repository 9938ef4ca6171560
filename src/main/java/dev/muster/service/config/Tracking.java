package dev.muster.service.config;

/**
 * How a read appears in listener lists and delivery reports.
 *
 * @param view distinguishes a client's subscriptions to the same items
 * @param delivers false if the adapter will not send the content, as for a HEAD request
 */
public record Tracking(String view, boolean delivers) {}
