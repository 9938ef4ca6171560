/** What the client offers to the Quarkus extension and the Spring Boot starter alone. */
@NullMarked
package dev.muster.client.internal.framework;

import org.jspecify.annotations.NullMarked;
