/** An application that reads its configuration in the ways that ordinary Quarkus code does. */
@NullMarked
package dev.muster.quarkus.depot;

import org.jspecify.annotations.NullMarked;
