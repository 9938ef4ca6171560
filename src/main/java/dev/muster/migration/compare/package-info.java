/** Reads another product's server and Muster as a client would, and reports what differs. */
@NullMarked
package dev.muster.migration.compare;

import org.jspecify.annotations.NullMarked;
