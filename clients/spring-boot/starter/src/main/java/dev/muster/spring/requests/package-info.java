/** Counts the requests that the application serves, by which Muster judges a change. */
@NullMarked
package dev.muster.spring.requests;

import org.jspecify.annotations.NullMarked;
