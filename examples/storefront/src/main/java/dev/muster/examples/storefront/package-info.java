/** A Spring Boot service that uses Muster through its starter. */
@NonNullApi
package dev.muster.examples.storefront;

import org.springframework.lang.NonNullApi;
