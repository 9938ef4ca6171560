/** A Spring Boot application for the test of restarts. */
@NonNullApi
package dev.muster.canary.ledger;

import org.springframework.lang.NonNullApi;
