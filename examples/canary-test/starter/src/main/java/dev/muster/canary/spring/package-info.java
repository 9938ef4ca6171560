/** A Spring Boot application for the test of canaries. */
@NonNullApi
package dev.muster.canary.spring;

import org.springframework.lang.NonNullApi;
