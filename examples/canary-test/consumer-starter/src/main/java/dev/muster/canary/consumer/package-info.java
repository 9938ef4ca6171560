/** A Spring Boot worker for the test of Kafka consumers. */
@NullMarked
package dev.muster.canary.consumer;

import org.jspecify.annotations.NullMarked;
