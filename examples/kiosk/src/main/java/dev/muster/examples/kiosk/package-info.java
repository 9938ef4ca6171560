/** A Spring Boot service that uses Muster through the standard Spring Cloud starters. */
@NonNullApi
package dev.muster.examples.kiosk;

import org.springframework.lang.NonNullApi;
