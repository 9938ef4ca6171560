/** Configuration, CDI wiring, startup and shutdown. */
@NullMarked
package dev.muster.boot;

import org.jspecify.annotations.NullMarked;
